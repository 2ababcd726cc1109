namespace Masterplan.Server.Pages.Runs;

/// <summary>The lines beside one step of the picture, by column. They arrive from above, bend at the step, and continue below.</summary>
public sealed record Rail(int Column, IReadOnlyList<int> Above, IReadOnlyList<(int From, int To)> Bends, IReadOnlyList<int> Below)
{
    /// <summary>For a step without connections.</summary>
    public static Rail Alone { get; } = new(0, [], [], []);

    public int Columns => Above.Concat(Below).Append(Column).Max() + 1;

    /// <summary>Lays out steps as a graph of commits is laid out. Each column leads to one step, so lines to the same step merge.</summary>
    public static IReadOnlyList<Rail> Lay(IReadOnlyList<IReadOnlyList<int>> next)
    {
        var targets = new SortedDictionary<int, int>();
        var rails = new List<Rail>();
        for (var step = 0; step < next.Count; step++)
        {
            var above = targets.Keys.ToList();
            var column = ColumnTo(targets, step) ?? FreeColumn(targets);
            targets.Remove(column);
            var bends = targets.Keys.Select(passing => (From: passing, To: passing)).ToList();
            foreach (var successor in next[step])
                Connect(column, successor, targets, bends);
            rails.Add(new(column, above, bends, [.. targets.Keys]));
        }

        return rails;
    }

    private static void Connect(int column, int successor, SortedDictionary<int, int> targets, List<(int From, int To)> bends)
    {
        var existing = ColumnTo(targets, successor);
        var to = existing ?? (targets.ContainsKey(column) ? FreeColumn(targets) : column);
        // A line on the right returns to this column, so that the graph does not drift.
        if (to > column && existing is not null && !targets.ContainsKey(column))
        {
            targets.Remove(to);
            bends[bends.IndexOf((to, to))] = (to, column);
            to = column;
        }

        targets[to] = successor;
        bends.Add((column, to));
    }

    private static int? ColumnTo(SortedDictionary<int, int> targets, int step) =>
        targets.Where(line => line.Value == step).Select(line => (int?)line.Key).FirstOrDefault();

    private static int FreeColumn(SortedDictionary<int, int> targets) =>
        Enumerable.Range(0, targets.Count + 1).First(column => !targets.ContainsKey(column));
}
