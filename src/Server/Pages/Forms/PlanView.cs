using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Server.Pages.Parts;

namespace Masterplan.Server.Pages.Forms;

/// <summary>A part of the plan's table. It has sentences, or steps.</summary>
internal sealed record PlanGroup(string Title, Tone? Tone, IReadOnlyList<string> Sentences)
{
    public IReadOnlyList<PlanRow> Rows { get; init; } = [];
}

internal sealed record PlanView(FormSubject Subject, FormValues Form, IReadOnlyList<string> Effects, RunPreview Preview)
{
    public const string Outdated = "Nothing was started, because the plan has changed. This is the new plan.";

    /// <summary>The fields that the plan's page adds to those of the form.</summary>
    public static readonly string[] OwnFields =
        [Answer.PlanParameter, OperationPages.Name, OperationPages.Confirmed, OperationPages.Back, OperationPages.Reason];

    /// <summary>A user's own workflow may also work on other clusters.</summary>
    public IReadOnlyList<RunPreview> Others => (Preview as OwnRunPreview)?.OtherClusters ?? [];

    public IReadOnlyList<string> Losses => [.. Others.Prepend(Preview).SelectMany(plan => plan.Losses)];

    public PlanTable Table => new(Preview, Effects);

    /// <summary>Start has shown this plan instead of running an earlier one.</summary>
    public bool ReplacesOutdated => Form.IsConfirmed;

    public IResult Show() => View.Of<PlanPage>(this).Answer(ReplacesOutdated ? StatusCodes.Status409Conflict : StatusCodes.Status200OK);
}

/// <summary>The effects are those that the form knows, besides the preview's.</summary>
internal sealed record PlanTable(RunPreview Preview, IReadOnlyList<string> Effects)
{
    /// <summary>The worst comes first.</summary>
    public IReadOnlyList<PlanGroup> Groups
    {
        get
        {
            var rows = PlanText.Rows(Preview).OrderBy(row => row.Action != PlannedStep.Delete).ToList();
            PlanGroup[] groups =
            [
                new("Losses", Tone.Bad, Preview.Losses),
                new("Fix first: the run would stop", Tone.Bad, Preview.Obstacles),
                new("Not reached, so the run may change more", Tone.Warn, Preview.Unreached),
                new("Not previewed, but the run executes these steps", Tone.Warn, Preview.NotPreviewed),
                new("Warnings", Tone.Warn, Preview.Warnings),
                new("Workloads that block a drain", Tone.Bad, Forecasts(WorkloadForecast.Blocks)),
                new("Workloads that are interrupted", Tone.Warn, Forecasts(WorkloadForecast.Interrupted)),
                new("Workloads that move", null, Forecasts(WorkloadForecast.Moves)),
                new("Changes of the spec", null, Preview.Changes),
                new("Changes", null, [.. Effects, .. Preview.Effects]) { Rows = rows },
                new("Differs from the spec, and stays", null, Preview.Drift),
            ];
            return [.. groups.Where(group => group.Sentences.Count + group.Rows.Count > 0)];
        }
    }

    private List<string> Forecasts(string outcome) =>
        [.. Preview.Workloads.Where(workload => workload.Outcome == outcome).Select(workload => $"{workload}")];
}
