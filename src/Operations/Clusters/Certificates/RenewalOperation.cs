using Masterplan.Activities.Certificates;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(RenewalOperation))]

namespace Masterplan.Operations.Clusters.Certificates;

internal sealed class RenewalOperation : Operation
{
    public static OperationInput RenewsAll { get; } =
        new("All", InputKind.Flag, "With --renew: renew all of them. The old ones stay valid until they expire.")
        {
            Joining = Joining.SameOrNone,
            Label = "Also those with more than 30 days left",
        };

    public override string Id => WorkflowIds.Renewal;

    public override string Command => "certificates";

    public override string Switch => "--renew";

    public override string Summary => "Renew those that expire within 30 days, masters one at a time.";

    public override string Label => "Renew certificates";

    public override int Rank => 70;

    public override IReadOnlyList<OperationInput> Inputs => [RenewsAll];

    public override bool ServesAll => true;

    public override IReadOnlyList<string> Effects => ["Masters restart one at a time. Pods continue."];

    public override Footprint Footprint => Footprint.Routine with
    {
        Needs = Parts.MasterList,
        Keeps = Parts.WorkerList,
    };

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.OnEach(plan => plan.AllNodes, (node, token) => NotRenewedAsync(scope, node, token))];

    public override string? ClosingText(RunSummary summary) =>
        summary is { IsSuccess: true, Warnings.Count: > 0 } ? summary.SeeWarnings : null;

    public override async Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits) =>
        await scope.FindPlanAsync() is { } plan ? WaitChain.OfRenewal(plan, waits) : 0;

    /// <summary>All certificates of a node are renewed together, so the kubelet's is enough to check.</summary>
    private static async Task<string?> NotRenewedAsync(OperationScope scope, INode node, CancellationToken token)
    {
        var file = await node.ReadAsync($"{PkiFiles.Kubelet}.crt", offset: 0, length: 16 * 1024, token);
        var facts = CertificateFacts.Read(Encoding.UTF8.GetString(file));
        var isRenewed = scope.Input.Flag(RenewsAll)
            ? CertificateFactory.IsIssuedSince(facts, scope.Began)
            : facts.NotAfter > scope.Began + FindEndingCertificates.Urgent;
        return isRenewed ? null : $"node '{node.Name}' still has its old certificates";
    }
}
