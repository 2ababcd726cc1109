using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle.Planning;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Pages.Parts;

namespace Masterplan.Host.Pages.Forms;

/// <summary>A part of the plan's table. It has sentences, or steps.</summary>
internal sealed record PlanGroup(string Title, Tone? Tone, IReadOnlyList<string> Sentences)
{
    public IReadOnlyList<PlanRow> Rows { get; init; } = [];
}

internal sealed record PlanView(FormSubject Subject, FormValues Form, OperationPlan Plan, IReadOnlyList<string> Losses)
{
    public BootstrapPreview? Preview => Plan.Preview;

    public IReadOnlyList<string> AllLosses => [.. Losses.Concat(Preview?.Losses ?? []).Concat(Plan.Losses).Distinct()];

    /// <summary>The worst comes first.</summary>
    public IReadOnlyList<PlanGroup> Groups
    {
        get
        {
            var rows = Preview is null ? [] : PlanText.Rows(Preview).OrderBy(row => row.Action != PlannedStep.Delete).ToList();
            PlanGroup[] groups =
            [
                new("Losses", Tone.Bad, AllLosses),
                new("Fix first: the run would stop", Tone.Bad, [.. Preview?.Obstacles ?? [], .. Plan.Obstacles]),
                new("Not reached, so the run may change more", Tone.Warn, Preview?.Unreached ?? []),
                new("Warnings", Tone.Warn, Preview?.Warnings ?? []),
                new("Workloads that block a drain", Tone.Bad, Forecasts(WorkloadForecast.Blocks)),
                new("Workloads that are interrupted", Tone.Warn, Forecasts(WorkloadForecast.Interrupted)),
                new("Workloads that move without a gap", null, Forecasts(WorkloadForecast.Moves)),
                new("Changes of the spec", null, Preview?.Changes ?? []),
                new("Changes", null, Plan.Effects) { Rows = rows },
                new("Differs from the spec, and stays", null, Preview?.Drift ?? []),
            ];
            return [.. groups.Where(group => group.Sentences.Count + group.Rows.Count > 0)];
        }
    }

    private List<string> Forecasts(string outcome) =>
        [.. (Preview?.Workloads ?? Plan.Workloads).Where(workload => workload.Outcome == outcome).Select(workload => $"{workload}")];
}
