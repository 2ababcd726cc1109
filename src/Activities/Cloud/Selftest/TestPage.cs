using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Waits until the self-test's page answers with a text, through the elastic IP and the ingress controller.",
    DisplayName = "Test page")]
public sealed class TestPage : StagedStep
{
    [Required]
    [Input(DisplayName = "Text", Order = -8, Description = "One word that the page must contain.")]
    public Input<string> Text { get; set; } = default!;

    [Input(DisplayName = "Publish", Order = -7, DefaultValue = false,
        Description = "Whether the page is deployed with this text first.")]
    public Input<bool> Publish { get; set; } = new(false);

    /// <summary>Requests the page from a node. The output is the page, or that of an error.</summary>
    internal static async Task<CommandResult> RequestAsync(ClusterScope scope, string from)
    {
        var address = (await IngressAddress.EntryAsync(scope))?.Address
            ?? throw new SelftestException("The cluster has no elastic IP for ingress.");
        var request = new NodeCommand(
            "curl", "--silent", "--show-error", "--fail", "--noproxy", "*", "--max-time", "5",
            "--header", "Host: selftest.example.org", "--url", $"http://{address}/");
        await using var node = await scope.OpenAsync(from);
        return await node.AskAsync(request, scope.CancellationToken);
    }

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var text = TestWorkload.CheckText(test.Context.Get(Text)!);
        var scope = await test.OfClusterAsync();
        var workload = await TestWorkload.OpenAsync(scope, "page");
        if (test.Context.Get(Publish))
            await workload.ApplyAsync(scope.Plan.Spec.Images.Haproxy, text);
        await workload.NodeAsync();

        // A master does not hold the address, so its request takes the way of a visitor's.
        var answer = await RequestAsync(scope, scope.Plan.Masters[0].Name);
        if (!answer.Succeeded)
            return Progress.NotYet($"The page does not answer at the elastic IP: {answer.Error.Trim()}");

        return answer.Output.Trim() == text ? Progress.Done : Progress.NotYet($"The page does not say '{text}'");
    }
}
