using Masterplan.Host.Clusters.Apply;

namespace Masterplan.Host.Commands;

/// <summary>Shows one plan, then starts its runs one after another. Repeated, it plans only what is left.</summary>
internal static class ApplyCommand
{
    private static readonly string[] Workflows =
        [WorkflowIds.Bootstrap, WorkflowIds.Upgrade, WorkflowIds.WorkerRemove, WorkflowIds.MasterRemove];

    private static readonly Option<FileInfo?> File =
        CommonOptions.Of<FileInfo?>("--spec", "FILE", "The cluster's spec (YAML or JSON), or - for standard input.", isRequired: true);

    public static Command Create() =>
        CommonOptions.Create("apply", "Make a cluster equal to a spec: build, change, shrink and upgrade it.",
                CommonOptions.Cluster, File, CommonOptions.Yes, DryRun.Option, CommonOptions.Verbose)
            .WithRehearsal().Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var spec = SpecCommand.ReadText(parsed.GetValue(File)!);
        var isDry = parsed.GetValue(DryRun.Option);
        var role = isDry ? HostRole.Answers : HostRole.Works;
        await using var host = await HostClient.OpenAsync(parsed, role, CloudNeed.Always, cancellationToken);
        host.Patience = TimeSpan.FromMinutes(5);

        var clusters = await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", cancellationToken);
        var known = clusters.FirstOrDefault(cluster => cluster.Name == parsed.GetValue(CommonOptions.Cluster));
        if (!isDry && known?.Runs.FirstOrDefault(run => Workflows.Contains(run.Definition)) is { } active
            && await FollowAsync(host, parsed, active.Id, isResumed: true, isLast: false, cancellationToken) is not 0 and var stopped)
            return stopped;

        var plan = await host.PostAsync<ApplyPlan>(parsed.ClusterPath("/apply-plan"), new PlanRequest(spec), cancellationToken);
        parsed.Print([plan], () => Write(parsed, plan));
        if (isDry)
            return plan.Plan.Obstacles.Count > 0 ? ExitCodes.Incomplete : ExitCodes.Success;
        if (plan.Plan.Obstacles is [var obstacle, ..])
            throw new CommandException($"Nothing was started. {obstacle}", ExitCodes.Incomplete);
        if (!await IsAcceptedAsync(parsed, plan.Plan, cancellationToken))
            return ExitCodes.Cancelled;

        foreach (var run in plan.Runs)
        {
            var id = (await host.PostAsync<JsonObject>($"workflows/{run.Workflow}", run.Inputs, cancellationToken))["run"];
            if (await FollowAsync(host, parsed, $"{id}", isResumed: false, run == plan.Runs[^1], cancellationToken) is not 0 and var code)
                return code;
        }

        return ExitCodes.Success;
    }

    private static async Task<int> FollowAsync(
        HostClient host, ParseResult parsed, string run, bool isResumed, bool isLast, CancellationToken cancellationToken)
    {
        var code = await new RunSession(host, parsed) { HasSuccessor = !isLast }.FollowAsync(run, isResumed, cancellationToken);
        if (code != ExitCodes.Success && !isLast)
            await Console.Error.WriteLineAsync("masterplan: the spec is not fully applied. Repeat this command after that run has ended.");
        return code;
    }

    private static void Write(ParseResult parsed, ApplyPlan plan)
    {
        PlanCommand.Write(parsed, plan.Plan);
        if (plan.Runs.Count == 1)
            return;

        Console.WriteLine("The runs, in their order:");
        foreach (var (index, run) in plan.Runs.Index())
            Console.WriteLine($"  {index + 1}. {run.Title}");
    }

    private static async Task<bool> IsAcceptedAsync(ParseResult parsed, BootstrapPreview plan, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(CommonOptions.Yes))
            return true;

        if (Question.HasTerminal && !parsed.GetValue(CommonOptions.Json))
        {
            var matters = plan.Losses.Count > 0 || (plan.Cloud == CloudName.Exoscale && PlanText.Differs(plan));
            return !matters || await new Question(plan.Losses).AskAsync(cancellationToken);
        }

        if (plan.Losses.Count == 0)
            return true;
        var losses = string.Concat(plan.Losses.Select(loss => $"\n- {Printable.Line(loss)}"));
        throw new CommandException($"Nothing was started. Add --yes to accept these losses:{losses}", ExitCodes.BadInput);
    }
}
