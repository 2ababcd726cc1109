using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Safeguards.Approvals;

/// <summary>A question to a person about one plan for one state of a cluster.</summary>
internal sealed record Approval
{
    public const string Approved = "Approved";
    public const string Rejected = "Rejected";
    public const string Expired = "Expired";

    public required string Id { get; init; }

    public required string Cluster { get; init; }

    public required string Run { get; init; }

    /// <summary>The workflow instance that waits. It may be a child of the run.</summary>
    public required string Instance { get; init; }

    /// <summary>The id of a step that asks before a loss of data. Null for 'Wait for approval'.</summary>
    public string? Step { get; init; }

    public required string Subject { get; init; }

    public required string Plan { get; init; }

    /// <summary>What the rest of the run would destroy or interrupt, by a dry run at the time of the question.</summary>
    public IReadOnlyList<string> Consequences { get; init; } = [];

    /// <summary>The IDs of the losses that the plan and the consequences show.</summary>
    public IReadOnlyList<string> LossIds { get => field ?? []; init; }

    /// <summary>For a step that asks before a loss: the operation, run or execution of the step for which the answer holds.</summary>
    public string? Asker { get; init; }

    /// <summary>A sentence that says what a rejection will do. Empty if an earlier release has asked.</summary>
    public string OnRejection { get; init; } = "";

    /// <summary>The cluster's version and a digest of its spec, when the question was asked.</summary>
    public required string ClusterState { get; init; }

    public required DateTimeOffset AskedAt { get; init; }

    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>Null while the question is open.</summary>
    public string? Decision { get; init; }

    /// <summary>Null unless a person has decided.</summary>
    public string? DecidedBy { get; init; }

    /// <summary>The first of two persons, if the spec demands a second one and no person has started the run.</summary>
    public string? FirstApprover { get; init; }

    public DateTimeOffset? DecidedAt { get; init; }

    public string? Reason { get; init; }

    /// <summary>The bookmark at which the instance waits. Triggering it makes the step read the decision.</summary>
    public static string BookmarkOf(string id) => $"approval-{id}";
}

/// <summary>Stores one document for each approval.</summary>
internal sealed class ApprovalBook(IDbContextFactory<ClusterDatabase> databases, ClusterRegistry registry, TimeProvider clock)
{
    private const string Folder = "approvals/";

    /// <summary>After its expiry. The audit log keeps the decisions for good.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromDays(30);

    /// <summary>Newest first, as they are stored. Without a cluster, those of all clusters.</summary>
    public async Task<IReadOnlyList<Approval>> ListAsync(string? cluster, CancellationToken cancellationToken)
    {
        var all = await databases.ListDocumentsAsync<Approval>(cluster is null ? Folder : $"{Folder}{cluster}/", cancellationToken);
        return [.. all.OrderByDescending(approval => approval.AskedAt)];
    }

    /// <summary>Null if it still holds. Otherwise, why nobody can approve it any more.</summary>
    public async Task<string?> WhyVoidAsync(Approval approval, CancellationToken cancellationToken)
    {
        if (approval.Decision is null && clock.GetUtcNow() >= approval.ExpiresAt)
            return "Nobody decided in time.";
        return await StateOfAsync(approval.Cluster, cancellationToken) == approval.ClusterState
            ? null
            : "The cluster's version or spec has changed since the question was asked.";
    }

    /// <summary>Stores the expiry of each open approval that is void now.</summary>
    internal async Task ExpireOutdatedAsync(string cluster, CancellationToken cancellationToken)
    {
        foreach (var approval in await ListAsync(cluster, cancellationToken))
        {
            if (approval.Decision is null && await WhyVoidAsync(approval, cancellationToken) is { } why)
                await VoidAsync(approval, why, cancellationToken);
        }
    }

    /// <summary>The first decision holds. Returns the approval as it is stored afterwards.</summary>
    public Task<Approval> DecideAsync(
        Approval approval, string decision, string? person, string? reason, CancellationToken cancellationToken) => ChangeAsync(
        approval,
        stored => stored.Decision is not null
            ? stored
            : stored with { Decision = decision, DecidedBy = person, DecidedAt = clock.GetUtcNow(), Reason = reason },
        cancellationToken);

    /// <summary>The first one holds. Returns the approval as it is stored afterwards.</summary>
    internal Task<Approval> NoteFirstApproverAsync(Approval approval, string person, CancellationToken cancellationToken) =>
        ChangeAsync(approval, stored => stored with { FirstApprover = stored.FirstApprover ?? person }, cancellationToken);

    /// <summary>Also takes back an approval that was given, and that its run has not used yet.</summary>
    internal Task<Approval> VoidAsync(Approval approval, string reason, CancellationToken cancellationToken) => ChangeAsync(
        approval,
        stored => stored.Decision != approval.Decision
            ? stored
            : stored with { Decision = Approval.Expired, DecidedBy = null, DecidedAt = clock.GetUtcNow(), Reason = reason },
        cancellationToken);

    internal Task<Approval?> FindAsync(string cluster, string id, CancellationToken cancellationToken) =>
        databases.FindDocumentAsync<Approval>(NameOf(cluster, id), cancellationToken);

    internal async Task<Approval> AddAsync(Approval approval, CancellationToken cancellationToken)
    {
        var old = (await ListAsync(null, cancellationToken)).Where(one => one.ExpiresAt + Kept < clock.GetUtcNow())
            .Select(one => NameOf(one.Cluster, one.Id)).ToList();
        await databases.UseAsync(
            database => database.Documents.Where(row => old.Contains(row.Name)).ExecuteDeleteAsync(cancellationToken), cancellationToken);
        return await ChangeAsync(approval, stored => stored, cancellationToken);
    }

    /// <summary>Empty for a cluster that is unknown or has no usable spec. The sizes of autoscaled pools are no part of it.</summary>
    internal async Task<string> StateOfAsync(string cluster, CancellationToken cancellationToken)
    {
        if (await registry.FindAsync(cluster, cancellationToken) is not { } row || row.ReadSpec() is not { Problem: null } stored)
            return "";
        var fields = SpecField.AllOf(stored.Spec)
            .Where(field => !IsAutoscaled(field) && !IsNewAndOff(field))
            .Select(field => $"{field.Key}={field.Text}");
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{row.CreatedAt.UtcTicks}\n{string.Join('\n', fields)}"));
        return $"{row.Version} {Convert.ToHexStringLower(digest)}";
    }

    private static bool IsAutoscaled(SpecField field) =>
        field is { Owner: WorkersSpec pool, Member.Name: nameof(WorkersSpec.Count) or nameof(WorkersSpec.Skip) } && pool.Autoscale.IsOn();

    /// <summary>The approvals that release 0.5.0 has asked for stay open.</summary>
    private static bool IsNewAndOff(SpecField field) => field is { Member.Name: nameof(ClusterSpec.SecondPerson), Value: false };

    private static string NameOf(string cluster, string id) => $"{Folder}{cluster}/{id}";

    private async Task<Approval> ChangeAsync(Approval approval, Func<Approval, Approval> change, CancellationToken cancellationToken) =>
        (await databases.ChangeDocumentAsync<Approval>(
            NameOf(approval.Cluster, approval.Id), stored => change(stored ?? approval), cancellationToken))!;
}
