using Masterplan.Activities.Lifecycle.Planning;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Host.Clusters.Apply;

/// <summary>The runs that make a cluster equal to a spec, in their order, and one plan of them all.</summary>
internal sealed record ApplyPlan(IReadOnlyList<ApplyRun> Runs, BootstrapPreview Plan);

/// <summary>The inputs are the body of <c>POST /workflows/WORKFLOW</c>.</summary>
internal sealed record ApplyRun(string Workflow, string Title, Dictionary<string, object?> Inputs);

/// <summary>Checks every run before the first one starts, so that a bad file removes nothing.</summary>
internal sealed class ApplyPlanner(OperationScope scope, bool isAdmin)
{
    private string Subject => $"The spec of cluster '{scope.Cluster}'";

    public async Task<ApplyPlan> PlanAsync()
    {
        var token = scope.CancellationToken;
        var steps = await StepsAsync();
        foreach (var step in steps.AsEnumerable().Reverse())
        {
            // A removal after other runs would be judged without the workers that those add.
            if (step.Operation is not WorkerRemoveOperation || step == steps[0])
                await scope.Get<ClusterRuns>().CheckAloneAsync(step.Operation, step.Input, isAdmin, token);
        }

        var previews = scope.Get<BootstrapPreviews>();
        var plan = steps.Count == 1
            ? await previews.ReadAsync(scope.Input, onlyChanged: false, token)
            : await previews.ReadAsync(scope.Input, onlyChanged: false, _ => WalkAsync(steps), token);
        if (steps[^1].After.Kubernetes.Version is var version && version != plan.Version)
            plan = plan with { Version = version, Changes = [$"kubernetes.version: {plan.Version} -> {version}", .. plan.Changes] };
        return new(steps.ConvertAll(step => new ApplyRun(step.Operation.Id, step.Title, step.Input.ToRequest())), plan);
    }

    private async Task<List<ApplyStep>> StepsAsync()
    {
        var request = BootstrapOperation.RequestOf(scope.Input);
        if (SpecText.IsBlank(request.Yaml))
            throw new ConfigurationException(Subject, "", $"It is empty. `masterplan init {scope.Cluster}` writes one.");

        var known = await scope.FindAsync();
        var wanted = SpecRevision.Revise(known, scope.Cluster, request).Spec;
        if (known?.ReadSpec().LastKnown is not { } current)
            return [ApplySteps.Last(wanted, scope.Input)];

        var built = (await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken))
            .Where(row => row.ConfiguredAt is not null).Select(row => row.Name).ToList();
        if (built.Count > 0)
            wanted = wanted with { Kubernetes = wanted.Kubernetes with { Version = VersionOf(request.Yaml, wanted, known.Version) } };

        scope.Input.Values[BootstrapOperation.Spec.Name] = SpecEditor.WithKubernetesVersion(request.Yaml, wanted.Kubernetes.Version);
        var steps = ApplySteps.Between(current, wanted, scope.Input).ToList();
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

    /// <summary>All workflows share one preview, so each finds the cluster as the earlier ones leave it.</summary>
    private async Task<BootstrapPlan> WalkAsync(List<ApplyStep> steps)
    {
        var token = scope.CancellationToken;
        var preview = await Preview.OfAsync(scope.Services, await scope.PlanAsync(), Footprint.Routine, token);
        var removed = new List<string>();
        foreach (var step in steps)
        {
            var own = new OperationScope(scope.Services, step.Input, token);
            removed.AddRange(await step.Operation.LostMachinesAsync(own));
            foreach (var loss in await step.Operation.LossesAsync(own))
                preview.Losses.Enqueue(loss);

            preview.NextSpec = step.After;
            await scope.Get<IWorkflowWalk>().WalkAsync(step.Operation.Id, step.Input.Values, preview, token);
            preview.Accept(step.After);
        }

        return await new PreviewResult(preview) { KnownLosses = removed }.ReadAsync(token);
    }
}
