using System.CommandLine.Completions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class RunsCommand
{
    private const int Shown = 200;
    private const int ShortId = 8;
    private static readonly Argument<string> Id = new("id")
    {
        HelpName = "id", Description = "The run's id, or its first characters.",
        CompletionSources = { context => CompletionCommand.Runs(context.ParseResult).Select(id => new CompletionItem(id)) },
    };
    private static readonly Option<string> Search = CommonOptions.Of<string>("--search", "TEXT",
        "Only runs with this text in their id, workflow, cluster, version, nodes or incidents.");
    private static readonly Option<bool> All = CommonOptions.Of<bool>("--all", null, "Also list scheduled runs that had nothing to do.");
    private static readonly Option<bool> AllSteps = CommonOptions.Of<bool>("--verbose", null, "Also list steps that had nothing to do.");
    private static readonly Option<string> Cluster = CommonOptions.Of<string>("--cluster", "NAME", "Only runs of this cluster.");
    private static readonly Option<string> Status = CommonOptions.Of<string>("--status", "STATUS",
        "Only runs with this status: running, suspended, paused, succeeded, failed, cancelled or skipped.",
        only: ["running", "under-way", "suspended", "paused", "succeeded", "failed", "cancelled", "skipped"]);
    private static readonly Option<string> Since = CommonOptions.Of<string>("--since", "TIME",
        $"Only runs that started then or later: {PastTime.Examples}, in UTC or with an offset.");
    private static readonly Option<string> Until = CommonOptions.Of<string>("--until", "TIME", "Only runs that started before this time.");
    private static readonly Option<string> StartedBy = CommonOptions.Of<string>("--started-by", "NAME",
        "Only runs that this user, key or trigger started. 'schedule' selects all scheduled runs.");
    private static readonly Option<string[]> Input = CommonOptions.Of<string[]>("--input", "NAME=VALUE",
        "Correct an input of your own workflow first. May be repeated.");

    public static Command Create()
    {
        Option[] filters = [Cluster, Status, Since, Until, StartedBy, Search, All, CommonOptions.Server];
        var command = CommonOptions.Create("runs", "List runs, or show, retry, pause or cancel one.", filters);
        command.Subcommands.Add(CommonOptions.Create("list", $"List the newest {Shown} runs.", filters).Asking(ListAsync));
        command.Subcommands.Add(Show());
        foreach (var action in RunAction.All.Where(action => action.Variant is null))
            command.Subcommands.Add(action == RunAction.Dismiss ? Dismiss(action) : Steer(action));
        return command.Asking(ListAsync);
    }

    private static Command Show() =>
        new Command("show", "Show who started a run, its steps with their attempts, its changes and its incidents.")
        {
            Id, AllSteps, CommonOptions.Server,
        }.Asking(async (host, parsed, token) =>
        {
            var detail = await host.GetAsync<RunDetail>($"api/runs/{await ResolveAsync(host, parsed, token)}", token);
            parsed.Print([detail], () => RunDetailText.Write(detail, listsSkipped: parsed.GetValue(AllSteps)));
        });

    private static Command Dismiss(RunAction action) =>
        new Command(action.Name, action.Summary) { Id, CommonOptions.Server }.Asking(async (host, parsed, token) =>
        {
            var run = await ResolveAsync(host, parsed, token);
            var links = await host.PostAsync<JsonObject>($"api/runs/{run}/{action.Name}", new { }, token);
            parsed.Print(links, $"Run {run} is dismissed.");
        });

    private static Command Steer(RunAction action)
    {
        var command = new Command(action.Name, action.Summary) { Id, CommonOptions.Verbose };
        if (action == RunAction.Retry)
            command.Add(Input);
        if (RunAction.All.FirstOrDefault(other => other.Variant?.Command == action.Name) is not { Variant.Flag: var name } variant)
            return command.WithRehearsal().Running((parsed, token) => SteerAsync(action, parsed, token));

        var flag = CommonOptions.Of<bool>(name, null, variant.Summary);
        command.Add(flag);
        return command.WithRehearsal().Running((parsed, token) => SteerAsync(parsed.GetValue(flag) ? variant : action, parsed, token));
    }

    private static async Task<int> SteerAsync(RunAction action, ParseResult parsed, CancellationToken cancellationToken)
    {
        var inputs = RunCommand.ReadInputs(parsed.GetValue(Input) ?? []);
        if (inputs.Count > 0 && action == RunAction.RetryLatest)
            throw new ConfigurationException("The option --input", "", "It cannot be combined with --latest. Use one after the other.");

        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, cancellationToken);
        var run = await ResolveAsync(host, parsed, cancellationToken);
        var detail = await host.GetAsync<RunDetail>($"api/runs/{run}", cancellationToken);
        if (host.Server is null && IsNeedless(action, detail.Run))
            await Console.Error.WriteLineAsync($"masterplan: there is nothing to {action.Verb} in run {run}.", CancellationToken.None);
        else
            await host.PostAsync<JsonObject>($"api/runs/{run}/{action.Name}", new RetryRequest(inputs), cancellationToken);
        var cancelsWork = action.Verb == "cancel" && detail.Run is { IsOver: false, Incidents: 0 };
        if (cancelsWork && Operation.Find(detail.Run.Definition)?.CancelNotice is { } notice)
            await Console.Error.WriteLineAsync($"masterplan: {notice}", CancellationToken.None);
        var session = new RunSession(host, parsed) { WasOver = detail is { Root: null, Run.IsOver: true } };
        var code = await session.FollowAsync(detail.Root ?? run, resumed: true, cancellationToken);
        // A cancelled child suspends its parent.
        var isCancelled = code == ExitCodes.Cancelled || (detail.Root is not null && code == ExitCodes.Suspended);
        return action.Verb == "cancel" && isCancelled ? ExitCodes.Success : code;
    }

    /// <summary>Scripts repeat these commands on a data folder, and resume an interrupted run. A server has always refused that.</summary>
    private static bool IsNeedless(RunAction action, RunLine run) => action.Name switch
    {
        "pause" => run.IsOver || run.IsPaused,
        "resume" => run.IsOver || !run.IsPaused,
        _ => action.Verb == "cancel" && run.IsOver,
    };

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var status = parsed.GetValue(Status);
        var query = QueryString.Create("pageSize", $"{Shown}")
            .Add("cluster", parsed.GetValue(Cluster) ?? "")
            .Add("status", status == "running" ? "under-way" : status ?? "")
            .Add("since", parsed.GetValue(Since) ?? "")
            .Add("until", parsed.GetValue(Until) ?? "")
            .Add("startedBy", parsed.GetValue(StartedBy) ?? "")
            .Add("search", parsed.GetValue(Search) ?? "")
            .Add("all", parsed.GetValue(All) ? "true" : "false");
        var runs = (await host.GetAsync<RunList>($"api/runs{query}", cancellationToken)).Runs;
        parsed.Print(runs, () => Write(RunLine.WithoutParts(runs)));
    }

    /// <summary>Completes the beginning of an id. If several runs match, the host refuses it.</summary>
    private static async Task<string> ResolveAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var typed = Uri.EscapeDataString(parsed.GetValue(Id)!);
        var found = (await host.GetAsync<RunList>($"api/runs?pageSize={Shown}&search={typed}&all=true", cancellationToken)).Runs.Where(
            run => run.Id.StartsWith(typed, StringComparison.Ordinal)).ToList();
        return found.Count == 1 ? found[0].Id : typed;
    }

    private static void Write(List<RunLine> runs)
    {
        if (runs.Count == 0)
            Console.WriteLine("No runs were found.");
        else
            Output.PrintTable(["ID", "WORKFLOW", "CLUSTER", "STATUS", "STARTED", "TOOK", "CLOUD"], runs.Select(run => new[]
            {
                run.Id[..Math.Min(ShortId, run.Id.Length)], run.Workflow ?? run.Definition,
                string.Join(", ", run.Clusters ?? [run.Cluster ?? ""]), run.StatusText,
                run.IsLate ? $"{run.StartedAt:MM-dd HH:mm} (late)" : $"{run.StartedAt:MM-dd HH:mm}",
                run.FinishedAt is { } finished ? $"{(finished - run.StartedAt).TotalSeconds:0.0} s" : "",
                CloudName.Label(run.Cloud),
            }));
    }
}
