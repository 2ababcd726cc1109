using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Waits until a pod has the self-test's volume, and a file on it contains a text.",
    DisplayName = "Test volume")]
public sealed class TestVolume : StagedStep
{
    [Required]
    [Input(DisplayName = "Text", Order = -8, Description = "One word that the file must contain.")]
    public Input<string> Text { get; set; } = default!;

    [Input(DisplayName = "Write", Order = -7, DefaultValue = false,
        Description = "Whether the text is written first. The first such step creates the PVC and its pod.")]
    public Input<bool> Write { get; set; } = new(false);

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var (text, writes) = (TestWorkload.CheckText(test.Context.Get(Text)!), test.Context.Get(Write));
        var scope = await test.OfClusterAsync();
        if (!scope.Plan.Spec.AddOns.Volumes)
            return Progress.Skipped;

        var workload = await TestWorkload.OpenAsync(scope, "data");
        if (writes)
            await workload.ApplyAsync(scope.Plan.Spec.Images.Pause);

        await using var node = await scope.OpenAsync(await workload.NodeAsync());
        var file = $"{await workload.VolumeFolderAsync()}/text";
        var token = scope.CancellationToken;
        if (writes)
            await node.MustRunAsync(new NodeCommand(["dd", "status=none", $"of={file}"], text), token);

        var found = await node.RunAsync(new("cat", file), token);
        if (found.Output != text)
            return Progress.NotYet($"The volume does not say '{text}', but: {found.Output}{found.Error.Trim()}");

        if (scope.Plan.Spec.LimitsVolumeKey())
            await test.AnswerAsync(OpenQuestion.VolumeKey, Answer.Settled("Yes. It created and attached a volume."));
        return Progress.Done;
    }
}
