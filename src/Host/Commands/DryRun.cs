using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Prints the plan of an operation, and starts no run.</summary>
internal static class DryRun
{
    public static Option<bool> Option { get; } =
        CommonOptions.Of<bool>("--dry-run", null, "Check the options, and show what the run would do. Changes nothing.");

    public static async Task<int> RunAsync(ParseResult parsed, Operation operation, RunInput input, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        host.Patience = operation.LongestCheck ?? host.Patience;
        var path = parsed.ClusterPath($"/dry-run/{operation.Id}");
        if (operation is BootstrapOperation)
        {
            var bootstrap = await host.PostAsync<BootstrapPreview>(path, input.ToRequest(), cancellationToken);
            parsed.Print([bootstrap], () => PlanCommand.Write(parsed, bootstrap));
            return ExitCodeOf(bootstrap);
        }

        return Print(parsed, await host.PostAsync<RunPreview>(path, input.ToRequest(), cancellationToken));
    }

    public static int Print(ParseResult parsed, RunPreview preview, string? workflowName = null)
    {
        var others = (preview as OwnRunPreview)?.OtherClusters ?? [];
        parsed.Print([(object)preview], () =>
        {
            var workflow = workflowName ?? preview.Workflow;
            Console.WriteLine($"Dry run of '{workflow}' for cluster '{preview.Cluster}'{CloudName.Suffix(preview.Cloud)}.");
            WriteSections(parsed, preview);
            foreach (var other in others)
            {
                Console.WriteLine();
                Console.WriteLine($"The same run, on cluster '{other.Cluster}':");
                WriteSections(parsed, other);
            }
        });
        return others.Append(preview).Max(ExitCodeOf);
    }

    public static void WriteSections(ParseResult parsed, RunPreview preview)
    {
        foreach (var line in PlanText.Lines(preview, parsed.GetValue(CommonOptions.Verbose)))
            Console.WriteLine(Printable.Line(line));
    }

    private static int ExitCodeOf(RunPreview preview) => preview.Obstacles.Count > 0 ? ExitCodes.Incomplete : ExitCodes.Success;
}
