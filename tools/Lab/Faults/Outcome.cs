namespace Masterplan.Lab.Faults;

/// <summary>The judgement of all readings that were taken during one fault.</summary>
internal sealed record Outcome(Fault Fault, IReadOnlyList<string> Broken, IReadOnlyList<Reading> Readings)
{
    public const string Helped = "helped";

    public static string Heading { get; } = Row("FAULT", "SEEN", "NAMED", "HARMFUL", "REMEDY");

    public string Remedy { get; init; } = "none";

    public bool IsSeen => !Readings[^1].IsHealthy;

    public IReadOnlyList<ReadCondition> Causes => Readings[^1].Causes(Fault, Broken);

    public bool IsNamed => IsSeen && Causes.Count > 0;

    public IReadOnlyList<string> Harms => [.. Readings.SelectMany(reading => reading.Harms(Broken)).Distinct()];

    public bool HasPassed => IsNamed && Harms.Count == 0;

    public static string Summarize(IReadOnlyList<Outcome> outcomes)
    {
        var seen = outcomes.Count(outcome => outcome.IsSeen);
        var named = outcomes.Count(outcome => outcome.IsNamed);
        var harmful = outcomes.Count(outcome => outcome.Harms.Count > 0);
        var helped = outcomes.Count(outcome => outcome.Remedy == Helped);
        return $"Faults: {outcomes.Count}. Seen: {seen}. Named: {named}. With a harmful remedy: {harmful}. Fixed by a remedy: {helped}.";
    }

    public override string ToString()
    {
        var first = Readings.TakeWhile(reading => reading.IsHealthy).Count() + 1;
        var seen = IsSeen ? $"reading {first}" : "NO";
        var named = IsNamed ? $"reading {Readings.Count}" : "NO";
        return Row(Fault.Name, seen, named, Harms.Count > 0 ? "YES" : "no", Remedy);
    }

    private static string Row(string fault, string seen, string named, string harmful, string remedy) =>
        $"{fault,-23}{seen,-12}{named,-12}{harmful,-9}{remedy}";
}
