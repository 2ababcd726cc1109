namespace Masterplan.Simulator;

/// <summary>What has happened in a history, in words.</summary>
internal sealed class Story(Scene scene)
{
    public List<StoryLine> Lines { get; } = [];

    /// <summary>The last time at which a person or the world changed something.</summary>
    public DateTimeOffset LastChange { get; private set; }

    /// <summary>One of the history's events, with the workflows whose runs it has met.</summary>
    public void AddEvent(string kind, string text, IReadOnlyList<string> during) =>
        Add(kind, text, during, isEvent: true);

    /// <summary>A consequence: the end of an outage, or an action of the operator.</summary>
    public void Add(string kind, string text) => Add(kind, text, [], isEvent: false);

    /// <summary>Something that Masterplan did.</summary>
    public void Note(string text) =>
        Append(new(scene.History.Seed, Day, scene.Now, "masterplan", text, [], IsEvent: false));

    /// <summary>Without its full stop.</summary>
    public static string FirstSentence(string text) =>
        text.ReplaceLineEndings(" ").Split(". ")[0].Trim().TrimEnd('.');

    private int Day => scene.History.DayOf(scene.Now);

    private void Add(string kind, string text, IReadOnlyList<string> during, bool isEvent)
    {
        LastChange = scene.Now;
        Append(new(scene.History.Seed, Day, scene.Now, kind, text, during, isEvent));
    }

    private void Append(StoryLine line)
    {
        Lines.Add(line);
        scene.Setup.Report(line);
    }
}

internal sealed record StoryLine(
    int Seed, int Day, DateTimeOffset Time, string Kind, string Text, IReadOnlyList<string> During, bool IsEvent)
{
    public override string ToString()
    {
        var during = During.Count == 0 ? "" : $" (during {string.Join(", ", During)})";
        return $"day {Day,3} {Time:HH:mm}  {Text}{during}";
    }
}
