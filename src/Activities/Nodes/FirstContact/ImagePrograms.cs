using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.FirstContact;

/// <summary>Tries every program that Masterplan needs from an image, on the first instance of it.</summary>
internal static class ImagePrograms
{
    /// <summary>Throws if a new cluster lacks a vital program. Any other fault is a warning.</summary>
    public static async Task TryAsync(ClusterScope scope, INode node)
    {
        var command = ProgramTrial.CommandOf(await ExpectedAsync(node, scope.CancellationToken));
        var faults = ProgramTrial.FaultsIn(await node.RunAsync(command, scope.CancellationToken));
        if (faults.Count == 0)
            return;

        var hasNodes = (await scope.NodesAsync()).Any(row => row.WasConfigured());
        var mayStop = !hasNodes && !(await scope.FootprintAsync()).IsRecovery;
        var vital = faults.FindAll(fault => mayStop && NodePrograms.Find(fault.Program)?.IsVitalFor(scope.Plan.Spec) == true);
        if (vital.Find(fault => fault.IsTooSlow) is { } slow)
            throw new NodeException(slow.DescribeWithEffect(node.Name), isTransient: true);

        foreach (var fault in faults.Except(vital))
            scope.Warn(fault.DescribeWithEffect(node.Name));

        if (vital.Count > 0)
        {
            var causes = string.Join(' ', vital.Select(fault => fault.DescribeWithEffect(node.Name)));
            throw new UnfitImageException($"The image lacks what a cluster needs, so no other machine is ordered. {causes}");
        }
    }

    /// <summary>The nodes of the lab are not Flatcar, and have no updates.</summary>
    private static async Task<IEnumerable<NodeProgram>> ExpectedAsync(INode node, CancellationToken cancellationToken)
    {
        var release = await node.RunAsync(new("cat", "/etc/os-release"), cancellationToken);
        var isFlatcar = release.Output.Split('\n').Any(line => line is "ID=flatcar" or "ID=\"flatcar\"");
        return NodePrograms.All.Where(program => program is { Package: not null, Trial.Length: > 0 })
            .Where(program => isFlatcar || !NodePrograms.IsForUpdates(program));
    }
}

internal sealed class UnfitImageException(string message) : MasterplanException(message, isTransient: false)
{
    private protected override Cause UsualCause => new Cause.UnfitImage();
}
