using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Approvals;

/// <summary>The rule <c>secondPerson</c> of a spec. It is read when it is needed, so it also holds for runs that began before it.</summary>
internal sealed class SecondPerson(
    ClusterRegistry registry, ApprovalBook book, IWorkflowInstances instances, Persons persons, Accounts accounts)
{
    private const string Emergency = "In an emergency, approve it on the server's own machine, with --reason.";

    public async Task<bool> IsDemandedAsync(string cluster, CancellationToken cancellationToken) =>
        (await registry.FindAsync(cluster, cancellationToken))?.ReadSpec().LastKnown is { SecondPerson: true };

    /// <summary>Whether the starter's own consent to losses does not count. The spec itself allows repairs and autoscaling.</summary>
    public async Task<bool> OverrulesAsync(WorkflowInstance run, string cluster, CancellationToken cancellationToken) =>
        Caller.Of(run) is not null && await IsDemandedAsync(cluster, cancellationToken);

    /// <summary>Throws if the caller may not approve. Returns false if the caller is only the first of two persons.</summary>
    public async Task<bool> CompletesAsync(Approval approval, string? reason, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        if (!await IsDemandedAsync(approval.Cluster, cancellationToken))
            return true;

        var rule = $"Cluster '{approval.Cluster}' demands a second person";
        if (user.IsOwner())
        {
            if (reason is null)
            {
                throw new ForbiddenException($"{rule}, who approves in the console or with their own API key. "
                    + "In an emergency, add --reason here. That overrides the rule, and the audit log says so.");
            }

            AuditTrail.Describe("Emergency: approved on the server's machine, without a second person");
            return true;
        }

        var caller = user.AsCaller()!;
        var person = await persons.OfAsync(caller)
            ?? throw new ForbiddenException($"{rule}, and the creator of '{caller.Name}' is not known. Use a new key.");
        var first = await StarterOfAsync(approval.Instance, cancellationToken) ?? approval.FirstApprover;
        if (first is null)
        {
            var noted = await book.NoteFirstApproverAsync(approval, person, cancellationToken);
            return !accounts.List.AreOnePerson(noted.FirstApprover, person);
        }

        if (accounts.List.AreOnePerson(first, person))
            throw new ForbiddenException($"{rule}, and '{first}' is the first one. A person's keys count as that person. {Emergency}");
        return true;
    }

    /// <summary>Null if anybody may approve.</summary>
    public async Task<string?> FirstPersonAsync(Approval approval, CancellationToken cancellationToken) =>
        await IsDemandedAsync(approval.Cluster, cancellationToken)
            ? await StarterOfAsync(approval.Instance, cancellationToken) ?? approval.FirstApprover
            : null;

    /// <summary>A skip would let a run continue as if its question had been approved.</summary>
    public async Task CheckSkipAsync(string run, CancellationToken cancellationToken)
    {
        var root = (await instances.GetAsync(run, cancellationToken)).RootInstanceId;
        foreach (var cluster in await UnapprovedAsync(root, cancellationToken))
        {
            if (await IsDemandedAsync(cluster, cancellationToken))
            {
                throw new ForbiddenException($"Cluster '{cluster}' demands a second person, and this run lacks an approval, "
                    + "so none of its steps can be skipped. Retry it, or cancel the run.");
            }
        }
    }

    /// <summary>The clusters for which a run has got a no, or has failed to ask.</summary>
    private async Task<List<string>> UnapprovedAsync(string root, CancellationToken cancellationToken)
    {
        var clusters = new List<string>();
        foreach (var approval in await book.ListAsync(cluster: null, cancellationToken))
        {
            var isNo = approval.Decision is Approval.Rejected or Approval.Expired;
            if (isNo && (await instances.FindAsync(approval.Instance, cancellationToken))?.RootInstanceId == root)
                clusters.Add(approval.Cluster);
        }

        var incidents = await instances.IncidentsAsync(root, cancellationToken: cancellationToken);
        if (incidents.Any(incident => incident.ActivityType == $"Masterplan.{nameof(WaitForApproval)}"))
        {
            var run = await instances.GetAsync(root, cancellationToken);
            clusters.AddRange([.. run.Tags, $"{run.Input.GetValueOrDefault("Cluster")}"]);
        }

        return clusters;
    }

    /// <summary>Null if no person is known to have started the run.</summary>
    private async Task<string?> StarterOfAsync(string run, CancellationToken cancellationToken) =>
        await instances.FindAsync(run, cancellationToken) is { } found && Caller.Of(found) is { } starter
            ? await persons.OfAsync(starter)
            : null;
}
