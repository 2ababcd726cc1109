namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>Nests decisions, forks and loops, then adds connections across them. Each loop takes the port Again, so it ends.</summary>
internal sealed class DrawingGenerator(Random random, string prefix, bool hasFailures = false, bool hasNames = false)
{
    private readonly List<Step> _steps = [];
    private readonly List<Line> _lines = [];

    private bool IsBody => prefix.Length > 1;

    public static Drawing Of(int seed) => new DrawingGenerator(new Random(seed), "s").Draw(size: 4 + (seed % 6));

    public static Drawing WithFailures(int seed) =>
        new DrawingGenerator(new Random(seed), "s", hasFailures: true).Draw(size: 3 + (seed % 5));

    public static Drawing WithNames(int seed) =>
        new DrawingGenerator(new Random(seed), "s", hasFailures: true, hasNames: true).Draw(size: 3 + (seed % 4));

    private Drawing Inner(char part, int size) =>
        new DrawingGenerator(random, $"{prefix}{_steps.Count}{part}", hasFailures, hasNames).Draw(size);

    private List<Line> Names(List<Line> open, int size)
    {
        var id = Add(open, Pick(Kind.Names, Kind.Tolerant), body: Inner('b', size));
        return [.. Port(id), .. random.Next(2) == 0 ? Port(id, "Failed") : []];
    }

    private List<Line> Failure(List<Line> open, int size)
    {
        var kind = prefix.Length > 3 ? Kind.Fault : Pick(Kind.Fault, Kind.Always, Kind.Always, Kind.Limited, Kind.Limited);
        var body = kind == Kind.Fault ? null : Inner('b', size);
        var cleanUp = body is null || random.Next(6) == 0 ? null : Inner('c', random.Next(3));
        var id = Add(open, kind, body: body);
        _steps[^1] = _steps[^1] with { CleanUp = cleanUp };

        string[] ports = kind == Kind.Limited ? ["Failed", "Timed out"] : ["Failed"];
        return [.. Port(id), .. ports.Where(_ => random.Next(2) == 0).SelectMany(port => Block(Port(id, port), random.Next(2)))];
    }

    private Drawing Draw(int size)
    {
        var open = Block([], size);
        Add(open, hasFailures && random.Next(8) == 0 ? Kind.FailRun : Pick(Kind.Work, Kind.Work, Kind.End));
        for (var i = random.Next(4); i > 0 && _lines.Count > 0; i--)
            AddCrossing();
        return new(_steps, [.. _lines.Distinct().OrderBy(_ => random.Next())]);
    }

    /// <summary>Takes and returns connections that have no target yet.</summary>
    private List<Line> Block(List<Line> open, int size)
    {
        if (size <= 0)
            return open;
        if (hasNames && prefix.Length < 4 && random.Next(4) == 0)
            return Names(open, size);
        if (hasFailures && random.Next(4) == 0)
            return Failure(open, size);
        if (size == 1)
            return Port(Add(open, Pick(Kind.Work, Kind.Work, Kind.Wait, Kind.Wait, Kind.Join, Kind.Fault, Kind.Child)));
        var part = random.Next(1, size);
        return random.Next(12) switch
        {
            0 or 1 => Block(Block(open, part), size - part),
            2 or 3 => Branches(Add(open, Kind.Work, Choices()), "Yes", "No"),
            4 => Branches(Add(open, Kind.Fork, "Yes+No"), "Yes", "No"),
            5 or 6 => Branches(Add(open, Kind.Work), "Done", "Done"),
            7 => SideBranch(open, size),
            8 when !IsBody => Port(Add(open, Kind.ForEach, body: Inner('b', size - 1))),
            8 => SideBranch(open, size),
            _ => Loop(open, size),
        };

        List<Line> Branches(string split, string left, string right) =>
            [.. Block(Port(split, left), part - random.Next(2)), .. Block(Port(split, right), size - part)];
    }

    private List<Line> Loop(List<Line> open, int size)
    {
        var entry = $"{prefix}{_steps.Count}";
        var plan = Pick("Again,Yes", "Again,Again,Yes", "Again,Yes,Again,Yes", "Yes,Again,Yes", "Again+Yes,Yes");
        var decision = Add(Block(open, size - random.Next(1, 3)), Kind.Work, plan);
        Connect(Block(Port(decision, "Again"), random.Next(2)), entry);
        return Port(decision, "Yes");
    }

    private List<Line> SideBranch(List<Line> open, int size)
    {
        var split = Add(open, Kind.Work, Choices());
        Add(Block(Port(split, Pick("Yes", "No")), size - 1), Pick(Kind.Work, IsBody ? Kind.Break : Kind.Work, Kind.End));
        return Port(split, "Yes");
    }

    private void AddCrossing()
    {
        var line = Pick([.. _lines]);
        var later = _steps.SkipWhile(step => step.Id != line.From).Skip(1).ToArray();
        _lines.Add(line with { To = Pick(line.Port == "Again" ? [.. _steps] : later).Id });
        if (!new Paths(new(_steps, _lines)).HasMeaning())
            _lines.RemoveAt(_lines.Count - 1);
    }

    private string Add(List<Line> open, Kind kind, string plan = "Done", Drawing? body = null)
    {
        var id = $"{prefix}{_steps.Count}";
        _steps.Add(new(id, kind, Pick("None", "None", "Stream", "Merge", "Converge", "Race", "Race", "Cascade", "Cascade"), plan, body));
        Connect(open, id);
        return id;
    }

    private static List<Line> Port(string step, string port = "Done") => [new(step, port, "")];

    private void Connect(List<Line> open, string target) => _lines.AddRange(open.Select(line => line with { To = target }));

    private string Choices() => Pick("Yes", "No", "Yes,No", "No,Yes", "Yes,No,Yes", "Yes+No", "Yes+No,Yes", "Yes,,No");

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];
}
