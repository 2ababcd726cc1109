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
    /// <summary>An operation marks the effects that are more than effects with these words.</summary>
    private const string Loss = "Loss: ";

    private const string Obstacle = "Fix first: ";

    public BootstrapPreview? Preview => Plan.Preview;

    public IReadOnlyList<string> AllLosses => [.. Losses.Concat(Preview?.Losses ?? []).Concat(Marked(Loss)).Distinct()];

    /// <summary>The worst comes first.</summary>
    public IReadOnlyList<PlanGroup> Groups
    {
        get
        {
            var effects = Plan.Effects.Where(effect => !IsMarked(effect, Loss) && !IsMarked(effect, Obstacle));
            var rows = Preview is null ? [] : PlanText.Rows(Preview).OrderBy(row => row.Action != PlannedStep.Delete).ToList();
            PlanGroup[] groups =
            [
                new("Losses", Tone.Bad, AllLosses),
                new("Fix first: the run would stop", Tone.Bad, [.. Preview?.Obstacles ?? [], .. Marked(Obstacle)]),
                new("Not reached, so the run may change more", Tone.Warn, Preview?.Unreached ?? []),
                new("Warnings", Tone.Warn, Preview?.Warnings ?? []),
                new("Changes of the spec", null, Preview?.Changes ?? []),
                new("Changes", null, [.. effects]) { Rows = rows },
                new("Differs from the spec, and stays", null, Preview?.Drift ?? []),
            ];
            return [.. groups.Where(group => group.Sentences.Count + group.Rows.Count > 0)];
        }
    }

    private IEnumerable<string> Marked(string mark) =>
        Plan.Effects.Where(effect => IsMarked(effect, mark)).Select(effect => effect[mark.Length..]);

    private static bool IsMarked(string effect, string mark) => effect.StartsWith(mark, StringComparison.Ordinal);
}
