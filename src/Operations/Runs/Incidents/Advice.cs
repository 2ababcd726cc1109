using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>The ways out of an incident, the likeliest first. Its text and its data are both rendered from these.</summary>
internal sealed record Advice(params IReadOnlyList<Way> Ways)
{
    /// <summary>No retry helps.</summary>
    public bool EndsRun { get; init; }

    /// <summary>A retry helps only with a corrected workflow.</summary>
    public bool NeedsCorrection { get; init; }

    /// <summary>The input of the run that a retry should correct.</summary>
    public string? WrongInput { get; init; }

    /// <summary>Follows the text if the step may be skipped.</summary>
    public string? SkipText { get; init; }

    public HintedText Text => HintedText.Join(" ", Ways.Select(way => way.Text));

    public IEnumerable<Remedy> Remedies => Ways.Select(way => way.Remedy).OfType<Remedy>();
}

/// <summary>One way out of an incident.</summary>
internal closed record Way
{
    public HintedText Text => this switch
    {
        Note note => note.Sentence,
        Work work => work.Sentence,
        Run run => run.Describe(),
    };

    public Remedy? Remedy => this switch
    {
        Note => null,
        Work work => Remedy.Work(work.When, work.Sentence),
        Run run => new(run.When, ByHand: null, [.. run.Commands.Select(command => command.Arguments)]),
    };

    /// <summary>Something that only a person can judge, such as a log.</summary>
    public sealed record Note(HintedText Sentence) : Way;

    public sealed record Work(string When, string Sentence) : Way;

    /// <summary>The lead begins the sentence, as in "If it is lost,". Without one, the closing line names the command.</summary>
    public sealed record Run(string When, string? Lead, params IReadOnlyList<Hint> Commands) : Way
    {
        public HintedText Describe()
        {
            if (Lead is null)
                return "";

            var beforeRetry = Commands.TakeWhile(command => command.Arguments is not ["runs", "retry", ..]);
            return $"{Lead} run {HintedText.Join(", then ", beforeRetry)}.";
        }
    }
}
