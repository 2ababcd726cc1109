using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class StagedUpgradeCommand
{
    private static readonly Argument<string> Production = new("production") { Description = "The cluster that follows after an approval." };

    private static readonly Option<string> Version = InputOption.Option<string>(UpgradeOperation.Version);

    private static readonly Option<string?> Watch =
        CommonOptions.Of<string?>("--watch", "TIME", "How long the first cluster must stay healthy (default: 1d).");

    public static Command Create()
    {
        Version.Required = true;
        return CommonOptions.Create(
                WorkflowIds.StagedUpgrade, "Upgrade one cluster, watch it, ask for an approval, and upgrade a second one.",
                CommonOptions.Cluster, Production, Version, Watch, CommonOptions.Yes, DryRun.Option, CommonOptions.Verbose)
            .WithRehearsal().Running(RunAsync);
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        var (production, version) = (parsed.GetValue(Production)!, parsed.GetValue(Version)!);
        var inputs = new Dictionary<string, string>
        {
            [StagedUpgrade.Staging] = parsed.GetValue(CommonOptions.Cluster)!,
            [StagedUpgrade.Production] = production,
            [StagedUpgrade.Version] = version,
            [StagedUpgrade.Watch] = parsed.GetValue(Watch) ?? "",
        };
        var request = new OwnRunRequest(WorkflowIds.StagedUpgrade, inputs) { AcceptLosses = parsed.GetValue(CommonOptions.Yes) };
        if (parsed.GetValue(DryRun.Option))
            return await RunCommand.PlanAsync(parsed, request, token);

        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, token);
        var exitCode = await RunCommand.StartAsync(host, parsed, request, token);
        if (exitCode != ExitCodes.Success)
            return exitCode;

        // The workflow also ends well after a rejection or a failed stage, which it has notified of.
        var clusters = await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", token);
        if (clusters.Any(cluster => cluster.Name == production && cluster.Version == version))
            return ExitCodes.Success;

        throw new CommandException($"Cluster '{production}' was not upgraded to {version}. The run's steps show why.", ExitCodes.Cancelled);
    }
}
