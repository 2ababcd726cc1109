using System.CommandLine.Parsing;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

/// <summary>Shows the plan, asks for consent, and follows the run.</summary>
internal sealed class ApplyCommand(HostClient host, ParseResult parsed, CancellationToken token)
{
    private static readonly string[] Awaited =
    [
        WorkflowIds.Apply, WorkflowIds.Bootstrap, WorkflowIds.Upgrade,
        WorkflowIds.WorkerRemove, WorkflowIds.MasterRemove,
    ];

    private static readonly Operation Apply = Operation.Of<ApplyOperation>();
    private static readonly Option<FileInfo?> Spec = InputOption.Option<FileInfo?>(ApplyOperation.Spec);

    private static readonly Option<FileInfo?> Plan =
        CommonOptions.Of<FileInfo?>("--plan", "FILE", ApplyOperation.Plan.Description);

    private static readonly Option<FileInfo?> Out =
        CommonOptions.Of<FileInfo?>("--out", "FILE", "With --dry-run: save the plan for --plan.");

    private string Cluster => parsed.GetValue(CommonOptions.Cluster)!;

    private bool IsJson => parsed.GetValue(CommonOptions.Json);

    public static Command Create()
    {
        var command = CommonOptions.Create(
            Apply.Command, Apply.Summary, CommonOptions.Cluster, Spec, Plan, CommonOptions.Yes,
            DryRun.Option, Out, CommonOptions.Verbose, CommonOptions.Webhook);
        command.Validators.Add(Validate);
        return command.WithRehearsal().Running(RunAsync);
    }

    public static void Write(ParseResult parsed, ApplyPlan plan)
    {
        PlanCommand.Write(parsed, plan.Plan);
        if (plan.Runs.Count <= 1)
            return;

        Console.WriteLine("`apply` runs these operations in order:");
        foreach (var (index, run) in plan.Runs.Index())
            Console.WriteLine($"  {index + 1}. {run.Title}");
    }

    private static void Validate(CommandResult result)
    {
        if (result.GetResult(Spec) is null && result.GetResult(Plan) is null)
            result.AddError("Option '--spec' or '--plan' is required.");
        if (result.GetResult(Out) is not null && !result.GetValue(DryRun.Option))
            result.AddError("--out belongs to --dry-run; name both.");
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var request = new ApplyPlanRequest { Spec = Read(Spec), Plan = Read(Plan) };
        var isDry = parsed.GetValue(DryRun.Option);
        var role = isDry ? HostRole.Answers : HostRole.Works;
        await using var host = await HostClient.OpenAsync(parsed, role, CloudNeed.Always, cancellationToken);
        host.Patience = Apply.LongestCheck!.Value;

        var command = new ApplyCommand(host, parsed, cancellationToken);
        return await (isDry ? command.DryRunAsync(request) : command.ApplyAsync(request));

        string? Read(Option<FileInfo?> option) =>
            parsed.GetValue(option) is { } file ? SpecCommand.ReadText(file, option.Name) : null;
    }

    private Task<ApplyPlan> PlanAsync(ApplyPlanRequest request) =>
        host.PostAsync<ApplyPlan>(parsed.ClusterPath("/apply-plan"), request, token);

    private async Task<int> DryRunAsync(ApplyPlanRequest request)
    {
        var target = parsed.GetValue(Out);
        if (target is not null && target.FullName == parsed.GetValue(Spec)?.FullName)
            throw new ConfigurationException("The option --out", "", "It would overwrite the spec.");

        var plan = await PlanAsync(request with { Save = target is not null });
        parsed.Print([plan with { Saved = null }], () => Write(parsed, plan));
        if (plan.Plan.Obstacles.Count > 0)
            return ExitCodes.Incomplete;

        if (target is not null)
            await SaveAsync(target, plan.Saved!);
        return ExitCodes.Success;
    }

    private async Task SaveAsync(FileInfo target, string text)
    {
        try
        {
            await File.WriteAllTextAsync(target.FullName, text, token);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var problem = $"'{target.FullName}' cannot be written: {exception.Message}";
            throw new ConfigurationException("The option --out", "", problem);
        }

        if (!IsJson)
            Console.WriteLine($"The plan is saved. Next: {Hints.Code("apply", Cluster, "--plan", $"{target}")}");
    }

    private async Task<int> ApplyAsync(ApplyPlanRequest request)
    {
        var active = await FindActiveAsync();
        var isApply = active?.Definition == Apply.Id;
        int? awaited = null;
        if (active is not null && !(isApply && active.Status == RunLine.Suspended))
            awaited = await FollowAsync(active);
        if (awaited is { } code and not ExitCodes.Success && !(isApply && code == ExitCodes.Suspended))
            return NotApplied(code, "That run may have another spec. Repeat this command after its end.");

        // Only the host knows whether this request replaces a suspended apply.
        ApplyPlan plan;
        try
        {
            plan = await PlanAsync(request with { StartsNext = true });
        }
        catch (CommandException refusal) when (
            isApply && awaited != ExitCodes.Success && refusal.ExitCode == ExitCodes.RunUnderWay)
        {
            var stopped = awaited ?? await FollowAsync(active!);
            if (stopped == ExitCodes.Success)
                return await ApplyAsync(request);

            return NotApplied(stopped, "Continue that run. If it is suspended, a corrected file replaces it.");
        }

        return await ExecuteAsync(request, plan);
    }

    private async Task<int> ExecuteAsync(ApplyPlanRequest request, ApplyPlan plan)
    {
        Show(plan);
        var start = new ConfirmedStart(parsed, token) { ReadQuestion = QuestionAsync };
        if (await start.SendAsync(query => StartAsync(request, query)) is not { } run)
            return ExitCodes.Cancelled;

        var line = plan.IsUnchanged ? $"Cluster '{Cluster}' already matches the spec. Nothing was changed." : null;
        return await new RunSession(host, parsed) { OnlyLine = line }.FollowAsync(run, resumed: false, token);

        async Task<Question?> QuestionAsync(bool wasRefused)
        {
            if (wasRefused)
            {
                plan = await PlanAsync(request with { StartsNext = true });
                Show(plan);
            }

            var asks = wasRefused || (request.Plan is null && Matters(plan.Plan));
            return asks ? new(plan.Plan.Losses) { Plan = plan.Plan.AcceptedLosses } : null;
        }
    }

    private static bool Matters(BootstrapPreview plan) =>
        plan.Losses.Count > 0 || (plan.Cloud == CloudName.Exoscale && PlanText.Differs(plan));

    private void Show(ApplyPlan plan)
    {
        if (IsJson || !plan.IsUnchanged)
            parsed.Print([plan], () => Write(parsed, plan));
        if (plan.Plan.Obstacles is [var obstacle, ..])
            throw new CommandException($"Nothing was started. {obstacle}", ExitCodes.Incomplete);
    }

    private async Task<RunLine?> FindActiveAsync()
    {
        var clusters = await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", token);
        var runs = clusters.FirstOrDefault(cluster => cluster.Name == Cluster)?.Runs;

        // A new cluster is not listed until its first run has stored the spec.
        var path = $"api/runs?cluster={Uri.EscapeDataString(Cluster)}&definition={Apply.Id}&pageSize=1";
        runs ??= (await host.GetAsync<RunList>(path, token)).Runs;
        return runs.FirstOrDefault(run => !run.IsOver && Awaited.Contains(run.Definition));
    }

    private Task<int> FollowAsync(RunLine active) =>
        new RunSession(host, parsed) { HasSuccessor = true }.FollowAsync(active.Id, resumed: true, token);

    private static int NotApplied(int exitCode, string advice)
    {
        Console.Error.WriteLine($"masterplan: the spec is not fully applied. {advice}");
        return exitCode;
    }

    private async Task<string> StartAsync(ApplyPlanRequest request, QueryString query)
    {
        var input = RunInput.Of(
            Cluster,
            (ApplyOperation.Spec, request.Spec),
            (ApplyOperation.Plan, request.Plan),
            (Answer.AcceptLosses, parsed.GetValue(CommonOptions.Yes)));
        input.Values[RunInput.WebhookName] = parsed.GetValue(CommonOptions.Webhook);

        // The start waits for the cancel of the run that it replaces.
        host.Begin();
        var answer = await host.PostAsync<JsonObject>($"workflows/{Apply.Id}{query.Add("rejoin", "true")}", input.ToRequest(), token);
        return $"{answer["run"]}";
    }
}
