using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Leaving;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class ForgetCommand
{
    private const string Summary = "Stop managing a cluster, which keeps running. For admins, after `backup --out`.";

    private static readonly Option<bool> Yes = CommonOptions.Of<bool>("--yes", null, "Do not ask for the cluster's name.");
    private static readonly Option<bool> DryRun = CommonOptions.Of<bool>("--dry-run", null, "List what would stop; change nothing.");

    public static Command Create() =>
        CommonOptions.Create("forget", Summary, CommonOptions.Cluster, Yes, DryRun, CommonOptions.Server).Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var (cluster, path) = (parsed.GetValue(CommonOptions.Cluster)!, parsed.ClusterPath("/forget"));
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
        if (parsed.GetValue(DryRun))
        {
            var planned = await host.GetAsync<ForgetPlan>(path, cancellationToken);
            parsed.Print([planned], () => LinesOf(planned).ForEach(Console.WriteLine));
            return ExitCodes.Success;
        }

        var asks = !parsed.GetValue(Yes);
        if (asks && !await IsConfirmedAsync(parsed, await host.GetAsync<ForgetPlan>(path, cancellationToken), cancellationToken))
            return ExitCodes.Cancelled;

        var plan = await host.PostAsync<ForgetPlan>(path, new ForgetRequest(cluster), cancellationToken);
        var closing = $"Cluster '{cluster}' is forgotten. README.md in its file shows how to look after it.";
        List<string> lines = asks ? [closing] : [.. LinesOf(plan), closing];
        parsed.Print([plan], () => lines.ForEach(Console.WriteLine));
        return ExitCodes.Success;
    }

    /// <summary>Unlike an operation, it asks without a terminal too, and reads the name from its input.</summary>
    private static Task<bool> IsConfirmedAsync(ParseResult parsed, ForgetPlan plan, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(CommonOptions.Json))
            throw new ConfigurationException("The option --json", "", "It cannot ask for the cluster's name. Add --yes.");

        return new Question(LinesOf(plan)) { Name = plan.Cluster }.AskAsync(cancellationToken);
    }

    private static List<string> LinesOf(ForgetPlan plan) =>
    [
        $"Without Masterplan, these stop for cluster '{plan.Cluster}':",
        .. plan.Stops.Select(stop => $"  {stop}"),
        .. plan.Notes,
    ];
}
