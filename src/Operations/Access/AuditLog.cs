using System.Text.RegularExpressions;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Access;

/// <summary>Records each action before it begins, and again with its outcome. Each line contains the hash of the line before.</summary>
internal sealed class AuditLog(IDbContextFactory<ClusterDatabase> databases, ISharedStore store, AuditKey auditKey, TimeProvider clock)
{
    /// <summary>This document holds the <see cref="AuditEnd"/>, so that the removal of the last line is noticed.</summary>
    public const string Last = "audit";

    public DateTimeOffset Now => clock.GetUtcNow();

    public Task<long> BeginAsync(AuditEntry entry) => AddAsync(entry with { Outcome = "no outcome was recorded" });

    /// <summary>For runs that no request to the API starts. Returns the run.</summary>
    public async Task<string> AroundStartAsync(
        string who, string what, string cluster, Func<Task<string>> start, string? reason = null)
    {
        var entry = new AuditEntry
        {
            At = Now, Who = who, What = what, Reason = reason, Cluster = cluster, Outcome = "failed",
        };
        var intent = await BeginAsync(entry);
        try
        {
            entry = entry with { Run = await start(), Outcome = "done" };
            return entry.Run;
        }
        finally
        {
            await AddAsync(entry, intent);
        }
    }

    public Task AddLoginAsync(string who, bool isLetIn, HttpContext context) =>
        AddAsync(new() { At = Now, Who = who, What = "Log in", From = AddressOf(context), Outcome = isLetIn ? "done" : "refused" });

    /// <summary>For commands that use the database themselves.</summary>
    public AuditEntry Command(string what) => new() { At = Now, Who = Principals.CommandLine, What = what, Outcome = "done" };

    public static string? AddressOf(HttpContext context) => context.Connection.RemoteIpAddress?.ToString();

    /// <summary>The person and the time are only in a line's JSON, so this reads the lines until it has enough.</summary>
    public async Task<IReadOnlyList<AuditEntry>> SearchAsync(AuditFilter filter, int skip, int take, CancellationToken cancellationToken)
    {
        if (filter is { Who: null, Since: null, Until: null, Operator: null })
            return await ReadAsync(filter.Cluster, skip, take, cancellationToken);

        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var entries = LinesOf(database, filter.Cluster).AsAsyncEnumerable().Select(json => RuntimeJson.Deserialize<AuditEntry>(json)!);
        return await entries.Where(filter.Admits).Skip(skip).Take(take).ToListAsync(cancellationToken);
    }

    private static IQueryable<string> LinesOf(ClusterDatabase database, string? cluster) => database.Audit
        .Where(row => cluster == null || row.Cluster == cluster)
        .Where(row => !database.Audit.Any(outcome => outcome.Intent == row.Id))
        .OrderByDescending(row => row.Id)
        .Select(row => row.Json);

    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(string? cluster, int skip, int take, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var lines = await LinesOf(database, cluster).Skip(skip).Take(take).ToListAsync(cancellationToken);
        return lines.ConvertAll(json => RuntimeJson.Deserialize<AuditEntry>(json)!);
    }

    public Task<AuditCheck> CheckAsync(CancellationToken cancellationToken) => CheckAsync([], cancellationToken);

    public async Task<AuditCheck> CheckAsync(IReadOnlyList<CopiedHead> heads, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        return await new AuditVerifier(database, auditKey, heads).CheckAsync(cancellationToken);
    }

    public Task<long> AddAsync(AuditEntry entry, long? intent = null)
    {
        var json = RuntimeJson.Serialize(entry);
        var findKey = auditKey.Prepare();
        return store.WriteAsync(session =>
        {
            session.Exclude(Last);
            var before = AuditEnd.Parse(session.Scalar("SELECT Json FROM Documents WHERE Name=@p0", Last) as string);
            var id = Convert.ToInt64(session.Scalar("SELECT coalesce(max(Id), 0) + 1 FROM Audit"));
            var hash = HashOf(before.Hash, intent, json);
            session.Execute("INSERT INTO Audit (Id, Cluster, Json, Intent, Hash) VALUES (@p0, @p1, @p2, @p3, @p4)", id, entry.Cluster, json,
                intent, hash);
            var seal = findKey(session) switch
            {
                (null, _) => before.Seal,
                (var key, IsNew: true) => AuditSeal.First(id, hash, key),
                (var key, _) => before.Seal?.MoveTo(id, hash, before.Hash, key, session),
            };
            session.Execute("INSERT INTO Documents (Name, Json) VALUES (@p0, @p1) ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json",
                Last, new AuditEnd(hash, seal).ToString());
            return id;
        });
    }

    public static string HashOf(string before, long? intent, string json) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{before}\n{intent}\n{json}")));
}

internal sealed partial record AuditEntry
{
    public const string Approval = "Approve a plan";
    public const string Rejection = "Reject a plan";

    public required DateTimeOffset At { get; init; }

    /// <summary>A user, an API key, or the account of the operating system that used the command line.</summary>
    public required string Who { get; init; }

    public required string What { get; init; }

    /// <summary>The change in words, with the names, versions and values that <c>what</c> lacks.</summary>
    public string? Detail { get; init; }

    /// <summary>Why a run was started, if its starter has said so.</summary>
    public string? Reason { get; init; }

    /// <summary>What a start has asked to change.</summary>
    public IReadOnlyList<string>? Changes { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IssuedKubeconfig? Kubeconfig { get; init; }

    public string? Cluster { get; init; }

    public string? Run { get; init; }

    /// <summary>Null for the command line.</summary>
    public string? From { get; init; }

    /// <summary><c>done</c>, or <c>refused</c> or <c>failed</c> with the answer's status.</summary>
    public required string Outcome { get; init; }

    /// <summary>The log records the request, not the end of its run.</summary>
    [JsonIgnore]
    public string OutcomeText => this switch
    {
        { Outcome: "done", What: Approval } => "approved",
        { Outcome: "done", What: Rejection } => "rejected",
        { Outcome: "done", Run: not null } => "accepted",
        _ => Outcome,
    };

    /// <summary>The current names of the users' workflows that this line mentions, by their ids. The stored line lacks them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Workflows { get; init; }

    /// <summary>What was done, for people.</summary>
    [JsonIgnore]
    public string Action => Mention().Replace(Detail ?? What, Named);

    public AuditEntry WithNames(IReadOnlyDictionary<string, string> workflows)
    {
        var ids = Mention().Matches(Detail ?? What).Select(mention => mention.Groups["id"].Value);
        var mentioned = ids.Distinct().Where(workflows.ContainsKey).ToDictionary(id => id, id => workflows[id]);
        return mentioned.Count == 0 ? this : this with { Workflows = mentioned };
    }

    private string Named(Match mention)
    {
        var id = mention.Groups["id"].Value;
        return Workflows?.GetValueOrDefault(id) is { } name ? $"'{name}' ({id})" : mention.Value;
    }

    /// <summary>An id in quotes, or after the word "workflow". A name is followed by its id already.</summary>
    [GeneratedRegex(@"'(?<id>[^'\s]+)'(?! \()|(?<=\bworkflow:? )(?<id>[\w.-]+)")]
    private static partial Regex Mention();
}
