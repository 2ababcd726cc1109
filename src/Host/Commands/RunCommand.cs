using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Host.Commands;

/// <summary>Starts one of the user's own workflows, and follows its run.</summary>
internal static class RunCommand
{
    private static readonly Argument<string> Workflow = new("workflow") { Description = "The name or id of a published workflow." };

    private static readonly Option<string[]> Input =
        CommonOptions.Of<string[]>("--input", "NAME=VALUE", "An input of the workflow. May be repeated.");

    private static readonly Option<string?> Results =
        CommonOptions.Of<string?>("--results", "FILE", "Simulated cloud: mocks of commands, Jobs and HTTP requests.");

    private static readonly Option<string?> Case = CommonOptions.Of<string?>("--case", "NAME", "One of the cases in that file.");

    public static Command Create() =>
        CommonOptions.Create(
                "run", "Start a workflow of your own for a cluster.",
                Workflow, CommonOptions.Cluster, Input, Results, Case, CommonOptions.Yes, DryRun.Option, CommonOptions.Verbose)
            .WithRehearsal().Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var request = new OwnRunRequest(parsed.GetValue(Workflow)!, ReadInputs(parsed.GetValue(Input) ?? []))
        {
            Results = parsed.GetValue(Results) is { } path ? ReadResults(path) : null,
            Case = parsed.GetValue(Case),
            AcceptLosses = parsed.GetValue(CommonOptions.Yes),
        };
        if (parsed.GetValue(DryRun.Option))
            return await PlanAsync(parsed, request, cancellationToken);

        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, cancellationToken);
        return await StartAsync(host, parsed, request, cancellationToken);
    }

    public static async Task<int> StartAsync(
        HostClient host, ParseResult parsed, OwnRunRequest request, CancellationToken cancellationToken)
    {
        host.Patience += RunPreviews.Patience;
        var start = new ConfirmedStart(parsed, cancellationToken)
        {
            // Only the host knows whether the workflow's losses are those of ordinary work.
            ReadQuestion = async wasRefused => wasRefused ? await QuestionAsync(host, parsed, request, cancellationToken) : null,
        };
        var started = await start.SendAsync(query =>
            host.PostAsync<OwnRun>(parsed.ClusterPath($"/runs{query}"), request, cancellationToken));
        if (started is null)
            return ExitCodes.Cancelled;

        foreach (var other in started.OtherClusters)
            await Console.Error.WriteLineAsync($"masterplan: The workflow also acts on cluster '{other}'.", CancellationToken.None);
        if (started.Queued is { } wait)
            await Console.Error.WriteLineAsync($"masterplan: {wait}", CancellationToken.None);

        return await new RunSession(host, parsed).FollowAsync(started.Run, started.Rejoined, cancellationToken);
    }

    private static async Task<Question?> QuestionAsync(HostClient host, ParseResult parsed, OwnRunRequest request, CancellationToken token)
    {
        var plan = await host.PostAsync<OwnRunPreview>(parsed.ClusterPath("/dry-run"), request, token);
        return new([.. plan.Losses, .. plan.OtherClusters.SelectMany(other => other.Losses)]) { Plan = plan.AcceptedLosses };
    }

    public static async Task<int> PlanAsync(ParseResult parsed, OwnRunRequest request, CancellationToken token)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, token);
        var preview = await host.PostAsync<OwnRunPreview>(parsed.ClusterPath("/dry-run"), request, token);
        return DryRun.Print(parsed, preview, request.Workflow);
    }

    private static ResultsFile ReadResults(string path)
    {
        var faults = new List<ConfigurationFault>();
        return ResultsFile.Load(path, path, faults) ?? throw new ConfigurationException(RequestedResults.Subject, faults);
    }

    public static Dictionary<string, string> ReadInputs(string[] pairs)
    {
        var inputs = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var faults = new List<ConfigurationFault>();
        foreach (var pair in pairs)
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } name, var value])
                faults.Add(new(pair, "Write it as NAME=VALUE."));
            else if (!inputs.TryAdd(name, value))
                faults.Add(new(name, "It is given twice."));
        }

        return faults.Count == 0 ? inputs : throw new ConfigurationException("The option --input", faults);
    }
}
