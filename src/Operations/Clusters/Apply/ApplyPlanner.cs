using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>The runs that make a cluster equal to a spec, in their order, and one plan of them all.</summary>
internal sealed record ApplyPlan(IReadOnlyList<ApplyRun> Runs, BootstrapPreview Plan)
{
    /// <summary>The cluster matches the spec, so an apply starts none of the runs.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>The suspended apply that a start cancels.</summary>
    public string? Replaces { get; init; }

    /// <summary>The text of a plan file, if the request asked for one.</summary>
    public string? Saved { get; init; }

    [JsonIgnore]
    public DateTimeOffset? ClusterCreatedAt { get; init; }

    public IEnumerable<string> LossesBeyond(IReadOnlyList<string> accepted) =>
        LossConsent.Of(accepted).Uncovered(Plan.LossItems).Select(loss => loss.Text);
}

/// <summary>The inputs are the body of <c>POST /workflows/WORKFLOW</c>.</summary>
internal sealed record ApplyRun(string Workflow, string Title, Dictionary<string, object?> Inputs);

/// <summary>Checks every run before the first one starts, so that a bad file removes nothing.</summary>
internal sealed class ApplyPlanner(OperationScope scope, string spec)
{

    private string Subject => $"The spec of cluster '{scope.Cluster}'";

    private CancellationToken Token => scope.CancellationToken;

    public async Task<ApplyPlan> PlanAsync()
    {
        var steps = await StepsAsync();
        var last = steps[^1];
        if (!scope.IsAdmin)
            await scope.Get<ClusterChecks>().GuardedAsync(last.Input, Token);

        var previews = scope.Get<BootstrapPreviews>();
        var plan = await previews.ReadAsync(last.Input, onlyChanged: false, after => WalkAsync(steps, after), Token);
        if (last.After.Kubernetes.Version is var version && version != plan.Version)
            plan = plan with { Version = version, Changes = [$"kubernetes.version: {plan.Version} -> {version}", .. plan.Changes] };

        var conflicts = await scope.Get<RunPreviews>().ConflictsAsync(Operation.Of<ApplyOperation>(), scope);
        plan = plan with { Obstacles = [.. conflicts, .. plan.Obstacles] };
        var replaced = await SuspendedApply.FindAsync(scope);
        if (replaced is not null)
            plan = await WithReplacementAsync(plan, replaced, steps);

        var known = await scope.FindAsync();
        return new(steps.ConvertAll(step => new ApplyRun(step.Operation.Id, step.Title, step.Input.ToRequest())), plan)
        {
            Replaces = replaced?.Run,
            ClusterCreatedAt = known?.CreatedAt,
            IsUnchanged = known is not null && await IsUnchangedAsync(plan, known, last.Input),
        };
    }

    public async Task<List<ApplyStep>> StepsAsync()
    {
        var values = RunInput.Of(scope.Cluster, (BootstrapOperation.Spec, spec)).Values;
        var file = new RunInput(values) { FollowsOtherRuns = true };
        var request = BootstrapOperation.RequestOf(file);
        if (SpecText.IsBlank(request.Yaml))
            throw new ConfigurationException(Subject, "", $"It is empty. `masterplan init {scope.Cluster}` writes one.");

        var known = await scope.FindAsync();
        var wanted = SpecRevision.Revise(known, scope.Cluster, request).Spec;
        if (known?.ReadSpec().LastKnown is not { } current)
            return [ApplySteps.Last(wanted, file)];

        var built = (await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken))
            .Where(row => row.ConfiguredAt is not null).Select(row => row.Name).ToList();
        if (built.Count > 0)
            wanted = wanted with { Kubernetes = wanted.Kubernetes with { Version = VersionOf(request.Yaml, wanted, known.Version) } };

        file.Values[BootstrapOperation.Spec.Name] = SpecEditor.WithKubernetesVersion(request.Yaml, wanted.Kubernetes.Version);
        var steps = ApplySteps.Between(current, wanted, built, file).ToList();
        if (built.Count == 0 && steps.Count > 1)
        {
            throw new ConfigurationException(Subject, "", "The cluster is not built yet, so it can neither shrink nor change its version. "
                + $"Keep its nodes and version for now, or begin again after `masterplan teardown {scope.Cluster}`.");
        }

        if (steps.Find(step => step.Operation is UpgradeOperation) is { } upgrade
            && new ClusterPlan(upgrade.After).AllNodes.FirstOrDefault(node => !built.Contains(node.Name)) is { } missing)
        {
            throw new ConfigurationException(Subject, SpecField.Kubernetes,
                $"Node '{missing.Name}' is not built yet, so no upgrade can start. Apply the file with {known.Version} first.");
        }

        return steps;
    }

    /// <summary>A bootstrap reads some versions of earlier files as the running one. Here, only automatic patches may differ.</summary>
    private string VersionOf(string yaml, ClusterSpec wanted, string running)
    {
        var draft = ClusterSpecReader.Bind(yaml, scope.Cluster, isStored: true);
        if (!draft.Written.Contains(SpecField.Kubernetes))
            return running;

        var (written, current) = (KubernetesVersion.Parse(draft.Spec.Kubernetes.Version), KubernetesVersion.Parse(running));
        if (written >= current)
            return $"{written}";
        if (written.Minor == current.Minor && wanted.Kubernetes.AutoUpgrade == KubernetesSpec.Patch)
            return running;
        throw new ConfigurationException(Subject, SpecField.Kubernetes, $"The cluster runs {running}, which is newer than {written}. "
            + $"Write that version, or take the last upgrade back with `masterplan rollback {scope.Cluster}`.");
    }

    private async Task<BootstrapPreview> WithReplacementAsync(
        BootstrapPreview plan, SuspendedApply replaced, List<ApplyStep> steps)
    {
        if (await replaced.ObstacleAsync(scope, steps) is { } obstacle)
            return plan with { Obstacles = [obstacle, .. plan.Obstacles] };

        var warning = $"Run {replaced.Run} of an earlier spec is suspended. This apply cancels it.";
        return plan with { Warnings = [warning, .. plan.Warnings] };
    }

    /// <summary>A plan leaves out waits. Only a bootstrap that has succeeded has seen them end.</summary>
    private async Task<bool> IsUnchangedAsync(BootstrapPreview plan, ClusterRow known, RunInput file)
    {
        if (PlanText.Differs(plan) || plan is not { Losses: [], Obstacles: [], Unreached: [], NotPreviewed: [] })
            return false;
        if (UnappliedSpec.Find(scope.Get<ReservationBook>(), scope.Cluster) is not null)
            return false;

        var next = SpecRevision.Revise(known, scope.Cluster, BootstrapOperation.RequestOf(file));
        if (known.SpecYaml != next.Yaml && known.SpecYaml != spec)
            return false;

        return await BootstrapOperation.HasLastSucceededAsync(scope);
    }

    /// <summary>All workflows share one preview, so each finds the cluster as the earlier ones leave it.</summary>
    private async Task<BootstrapPlan> WalkAsync(List<ApplyStep> steps, ClusterPlan after)
    {
        foreach (var step in steps.SkipLast(1).Reverse())
        {
            // A removal after other runs would be judged without the workers that those add.
            if (step.Operation is not WorkerRemoveOperation || step == steps[0])
                await scope.Get<StartChecks>().CheckAloneAsync(step.Operation, step.Input, scope.IsAdmin, Token);
        }

        var isOneRun = steps.Count == 1;
        var before = isOneRun ? after : await scope.PlanAsync();
        var footprint = isOneRun ? steps[0].Operation.Footprint : Footprint.Routine;
        var preview = await Preview.OfAsync(scope.Services, before, footprint, Token);
        var walk = preview.Part<ApplyWalk>();
        walk.Left = new(steps);

        var input = new Dictionary<string, object?>(scope.Input.Values) { [ApplyOperation.Spec.Name] = spec };
        await scope.Get<IWorkflowWalk>().WalkAsync(WorkflowIds.Apply, input, preview, Token);

        var result = new PreviewResult(preview) { FindsReverts = isOneRun, KnownLosses = walk.Removed };
        return await result.ReadAsync(Token);
    }
}
