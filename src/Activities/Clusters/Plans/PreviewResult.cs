using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>Turns a preview whose walk has ended into a plan.</summary>
internal sealed class PreviewResult(Preview preview)
{
    /// <summary>For a run that only brings the cluster to its spec.</summary>
    public bool FindsReverts { get; init; }

    /// <summary>The machines whose loss the caller describes itself.</summary>
    public IReadOnlyCollection<string> KnownLosses { get; init; } = [];

    public async Task<BootstrapPlan> ReadAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<WorkloadForecast> workloads = [];
        await new StepPreviews(preview, cancellationToken)
            .TryAsync(Preview.Api, async () => workloads = await preview.Part<DrainPreview>().ForecastAsync());
        return Read(workloads);
    }

    public BootstrapPlan Read(IReadOnlyList<WorkloadForecast> workloads)
    {
        var created = preview.Assumed.Select(entry => (entry.Kind, entry.Name)).ToList();
        var onlyReverts = FindsReverts && created.Count == 0 && AsksForNothingNew();
        var steps = new StepReader(preview, onlyReverts).Read(preview.RecordChanges.Concat(preview.Changes));

        var deleted = preview.Deleted.Select(machine => machine.Name).ToList();
        created.RemoveAll(resource => resource.Kind == ResourceKinds.Instance && deleted.Contains(resource.Name));
        var inPlanOrder = preview.Plan.Resources.Intersect(created).Union(created);
        var losses = deleted.Except(KnownLosses).Select(LossOf)
            .Concat(preview.Losses)
            .DistinctBy(loss => loss.Text)
            .OrderByDescending(loss => loss.IsStoredData)
            .ToList();
        var unreached = preview.Unreached.Select(silent => $"{silent.Key}: {silent.Value}");

        return new(steps, losses.ConvertAll(loss => loss.Text), [.. preview.Drift.Distinct()])
        {
            LossItems = losses,
            Created = [.. inPlanOrder.Select(resource => $"{resource.Kind} {resource.Name}")],
            Replaced = deleted.FindAll(preview.GetsNewMachine),
            Workloads = workloads,
            Unreached = [.. unreached.Order(StringComparer.Ordinal)],
            Obstacles = [.. preview.Obstacles.Distinct()],
            Warnings = [.. preview.Warnings.Except(preview.Obstacles)],
            Effects = [.. preview.Effects.Distinct()],
            NotPreviewed = [.. preview.NotPreviewed.Distinct()],
        };
    }

    /// <summary>A change of something that exists then undoes what somebody else did.</summary>
    private bool AsksForNothingNew() =>
        preview.Stored is { } stored
        && SpecChanges.Between(stored, preview.Plan.Spec).Count == 0
        && !preview.Unsaved.HasChanges;

    private Loss LossOf(string machine)
    {
        var fate = preview.GetsNewMachine(machine) ? "is drained and replaced," : "is deleted";
        return Loss.OfMachine(machine, $"Instance '{machine}' {fate} with everything on its disk.");
    }
}
