using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Json;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Access;

/// <summary>Finds the person behind a caller. A person's keys count as that person, and so do the keys that these have created.</summary>
internal sealed class Persons(IDbContextFactory<ClusterDatabase> databases)
{
    public const string KeyCreation = "Add an API key";

    public static bool AreSame(string? one, string? other) => one is not null && one.Equals(other, StringComparison.OrdinalIgnoreCase);

    /// <summary>Null if nothing names the creator of a key.</summary>
    public async Task<string?> OfAsync(Caller caller) => caller.Person ?? await OfAsync(caller.Name, DateTimeOffset.MaxValue);

    public async Task<string?> CreatorOfAsync(ApiKey key) =>
        key.Creator ?? await OfAsync(Principals.KeyPrefix + key.Name, DateTimeOffset.MaxValue);

    /// <summary>The person behind a name in the audit log. A key's name may have been used again since that time.</summary>
    public async Task<string?> OfAsync(string who, DateTimeOffset at)
    {
        if (!who.StartsWith(Principals.KeyPrefix, StringComparison.Ordinal))
            return Principals.PersonOf(who);

        foreach (var creation in await EntriesAsync(KeyCreation))
        {
            if (creation.What != KeyCreation || creation.At > at || !Creates(creation, who))
                continue;

            (who, at) = (creation.Who, creation.At);
            if (!who.StartsWith(Principals.KeyPrefix, StringComparison.Ordinal))
                return Principals.PersonOf(who);
        }

        return null;
    }

    /// <summary>The accepted requests whose entries contain this text, newest first.</summary>
    public async Task<List<AuditEntry>> EntriesAsync(string text)
    {
        await using var database = await databases.CreateDbContextAsync();
        var lines = await database.Audit.Where(row => row.Json.Contains(text)).OrderByDescending(row => row.Id)
            .Select(row => row.Json).ToListAsync();
        return lines.ConvertAll(json => RuntimeJson.Deserialize<AuditEntry>(json)!).FindAll(entry => entry.Outcome == "done");
    }

    private static bool Creates(AuditEntry creation, string who)
    {
        var start = $"{KeyCreation}: {who[Principals.KeyPrefix.Length..]}";
        var detail = creation.Detail?.Split("; ")[0];
        return detail == start || Enum.GetNames<AccessRole>().Any(role => detail == $"{start} as {role}");
    }
}
