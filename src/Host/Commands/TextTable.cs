using Spectre.Console;

namespace Masterplan.Host.Commands;

internal sealed class TextTable(IReadOnlyList<string> columns, IReadOnlyList<IReadOnlyList<string>> rows)
{
    private const int Gap = 2;

    /// <summary>One line for each row, as programs such as grep need it.</summary>
    public List<string> Lines()
    {
        List<IReadOnlyList<string>> all = [columns, .. rows];
        var widths = columns.Select((_, column) => all.Max(row => row[column].Length) + Gap).ToList();
        return all.ConvertAll(row => string.Concat(row.Zip(widths, (cell, width) => cell.PadRight(width))).TrimEnd());
    }

    /// <summary>For a terminal that is narrower than the lines. Names and IDs stay whole, so that people can copy them.</summary>
    public Table Wrapped()
    {
        var table = new Table().NoBorder();
        foreach (var (column, title) in columns.Index())
        {
            var hasSentences = rows.Any(row => row[column].Contains(' '));
            table.AddColumn(new TableColumn(new Text(title)) { NoWrap = !hasSentences }.PadLeft(0).PadRight(Gap));
        }

        foreach (var row in rows)
            table.AddRow(row.Select(cell => new Text(cell)));
        return table;
    }
}
