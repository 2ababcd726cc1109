using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Access;

internal sealed record AccessList
{
    public IReadOnlyList<UserAccount> Users { get; init; } = [];

    public IReadOnlyList<ApiKey> Keys { get; init; } = [];

    /// <summary>The identity provider's groups of operators that are limited to clusters.</summary>
    public IReadOnlyList<LimitedGroup> Groups { get; init; } = [];

    /// <summary>Ids of sessions, with the expiry of their cookies.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> EndedSessions { get; init; } = new Dictionary<string, DateTimeOffset>();

    /// <summary>The names that the identity provider has given each person. They stay after the user's removal.</summary>
    public IReadOnlyList<ProviderName> ProviderNames { get; init; } = [];

    /// <summary>A person keeps their subject when the provider renames them.</summary>
    public bool AreOnePerson(string? one, string? other) =>
        Persons.AreSame(one, other) || SubjectsOf(one).Intersect(SubjectsOf(other)).Any();

    public Rights RightsOf(UserAccount user) =>
        user.Clusters is { } clusters ? new(user.Role, clusters) : RightsOf(user.Role, user.Groups ?? []);

    /// <summary>The clusters of several groups add up, and one group without a limit allows all.</summary>
    public Rights RightsOf(AccessRole role, IReadOnlyList<string> operatorGroups)
    {
        var limits = operatorGroups.Select(name => Groups.FirstOrDefault(group => group.Name == name)).ToList();
        if (role != AccessRole.Operator || limits.Count == 0 || limits.Contains(null))
            return new(role);

        return new(role, [.. limits.SelectMany(group => group!.Clusters).Distinct().Order(StringComparer.Ordinal)]);
    }

    private IEnumerable<string> SubjectsOf(string? name) =>
        ProviderNames.Where(known => Persons.AreSame(known.Name, name)).Select(known => known.SubjectHash);
}

internal sealed record ProviderName(string SubjectHash, string Name);

/// <summary>Without clusters, the role holds for all.</summary>
internal sealed record Rights(AccessRole Role, IReadOnlyList<string>? Clusters = null);

internal sealed record LimitedGroup(string Name, IReadOnlyList<string> Clusters);

/// <summary>Users of the identity provider have no password hash. The stamp changes with the password, which ends earlier
/// sessions.</summary>
internal sealed record UserAccount(string Name, AccessRole Role, string PasswordHash, string Stamp)
{
    /// <summary>The clusters that an operator may change. Null allows all.</summary>
    public IReadOnlyList<string>? Clusters { get; init; }

    /// <summary>The identity provider's groups that have made the user an operator.</summary>
    public IReadOnlyList<string>? Groups { get; init; }

    /// <summary>All groups of the user that had a role at the last sign-in. Release 0.5.0 did not store them.</summary>
    public IReadOnlyList<string>? GroupsWithRole { get; init; }
}

/// <summary>The clusters that a request asks for, and those that exist.</summary>
internal sealed class ClusterLimit(IEnumerable<string> asked, IReadOnlyList<string> known)
{
    public IReadOnlyList<string> Clusters { get; } = [.. asked.Distinct().Order(StringComparer.Ordinal)];

    public static async Task<ClusterLimit?> OfAsync(IReadOnlyList<string>? asked, IServiceProvider services)
    {
        if (asked is null)
            return null;

        var known = await services.GetRequiredService<ClusterRegistry>().ListAsync();
        return new(asked, [.. known.Select(cluster => cluster.Name)]);
    }

    /// <summary>For a key that may create its clusters.</summary>
    public IEnumerable<ConfigurationFault> FaultsOfNames()
    {
        if (Clusters.Count == 0)
            return [new("clusters", "Name at least one cluster.")];

        return Clusters.SelectMany(name => ClusterSpecRules.Check(new() { Name = name })).Select(fault => fault with { Path = "clusters" });
    }

    public IEnumerable<ConfigurationFault> Faults(AccessRole role)
    {
        if (role != AccessRole.Operator)
            yield return new("role", "Only operators can be limited to clusters. Viewers see all, and admins may change all.");
        if (Clusters.Count == 0)
            yield return new("clusters", "Name at least one cluster.");

        var existing = string.Join(", ", known.DefaultIfEmpty("none"));
        foreach (var cluster in Clusters.Except(known))
            yield return new("clusters", $"Cluster '{cluster}' does not exist. Known clusters: {existing}.");
    }
}

internal sealed class AccessStore(IDbContextFactory<ClusterDatabase> databases, ISharedStore store)
{
    private const string Document = "access";

    public AccessList Read()
    {
        using var database = databases.CreateDbContext();
        return List(RecordQueries.Of(database).Document(database, Document));
    }

    /// <summary>Returns false if the list stays the same.</summary>
    public Task<bool> ChangeAsync(Func<AccessList, AccessList> change) => store.WriteAsync(session =>
    {
        session.Exclude(Document);
        var before = List(session.Scalar("SELECT Json FROM Documents WHERE Name=@p0", Document) as string);
        var after = RuntimeJson.Serialize(change(before));
        session.Execute("INSERT INTO Documents (Name, Json) VALUES (@p0, @p1) ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json",
            Document, after);
        return after != RuntimeJson.Serialize(before);
    });

    private static AccessList List(string? json) => json is null ? new() : RuntimeJson.Deserialize<AccessList>(json)!;
}
