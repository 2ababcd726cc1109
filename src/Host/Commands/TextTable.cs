namespace Masterplan.Host.Commands;

/// <summary>Lays out a table for a terminal. Cells are wrapped between words, never inside one.</summary>
internal sealed class TextTable(IReadOnlyList<string> columns, IReadOnlyList<IReadOnlyList<string>> rows)
{
    private const string Gap = "  ";

    public IEnumerable<string> Lines(int width)
    {
        List<IReadOnlyList<string>> all = [columns, .. rows];
        var widths = Measure(all, cell => cell.Length);
        var narrowest = Measure(all, cell => cell.Split(' ').Max(word => word.Length));
        if (Total(narrowest) > width)
            return Blocks(width);

        while (Total(widths) > width)
        {
            var loosest = Enumerable.Range(0, widths.Length).MaxBy(column => widths[column] - narrowest[column]);
            widths[loosest]--;
        }

        var wrapped = all.ConvertAll(row => Row(row, widths).ToList());
        var tallRows = wrapped.Count(lines => lines.Count > 2);
        var isCramped = tallRows > rows.Count / 2;
        return isCramped ? Blocks(width) : wrapped.SelectMany(lines => lines);
    }

    private static int Total(int[] widths) => widths.Sum() + (Gap.Length * (widths.Length - 1));

    private static IEnumerable<string> Row(IReadOnlyList<string> cells, int[] widths)
    {
        var wrapped = cells.Select((cell, column) => Wrap(cell, widths[column])).ToList();
        for (var line = 0; line < wrapped.Max(cell => cell.Count); line++)
        {
            var parts = wrapped.Select((cell, column) => (cell.ElementAtOrDefault(line) ?? "").PadRight(widths[column]));
            yield return string.Join(Gap, parts).TrimEnd();
        }
    }

    private static List<string> Wrap(string text, int width)
    {
        if (text.Length <= width)
            return [text];

        var lines = new List<string>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (lines.Count > 0 && lines[^1].Length + 1 + word.Length <= width)
                lines[^1] += $" {word}";
            else
                lines.Add(word);
        }

        return lines;
    }

    private int[] Measure(List<IReadOnlyList<string>> all, Func<string, int> size) =>
        [.. Enumerable.Range(0, columns.Count).Select(column => all.Max(row => size(row[column])))];

    /// <summary>If the cells do not fit side by side, each row becomes a block with one line for each cell.</summary>
    private IEnumerable<string> Blocks(int width)
    {
        var label = columns.Max(column => column.Length);
        int[] widths = [label, Math.Max(1, width - label - Gap.Length)];
        foreach (var (index, row) in rows.Index())
        {
            if (index > 0)
                yield return "";
            foreach (var (column, cell) in columns.Zip(row).Where(pair => pair.Second.Length > 0))
            {
                foreach (var line in Row([column, cell], widths))
                    yield return line;
            }
        }
    }
}
