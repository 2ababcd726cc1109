using System.CommandLine;

namespace Masterplan.Bench.Reports;

/// <summary>Measures two programs in turns, so that both meet the same noise of the machine.</summary>
internal static class Alternation
{
    public static Option<string?> Against { get; } = new("--against") { Description = "Another build of the program, to compare with." };

    public static Option<int> Rounds { get; } = new("--rounds") { Description = "Turns of each program.", DefaultValueFactory = _ => 3 };

    /// <summary>Returns a row for each time that <paramref name="measure"/> names: both medians, and their ratio.</summary>
    public static async Task<List<Dictionary<string, object>>> CompareAsync<T>(
        T program, T peer, int rounds, Func<T, Task<IEnumerable<(string What, double Time)>>> measure)
    {
        List<(string What, double Time)> own = [], other = [];
        for (var round = 0; round < rounds; round++)
        {
            other.AddRange(await measure(peer));
            own.AddRange(await measure(program));
            await Console.Error.WriteLineAsync($"Round {round + 1} of {rounds}: {own[^1].What} {own[^1].Time:0.##}, other {other[^1].Time:0.##}");
        }

        return [.. own.Select(one => one.What).Distinct().Select(what => Row(what, Median(own, what), Median(other, what)))];
    }

    /// <summary>Adds a column with the highest ratio that one of the rows should have.</summary>
    public static List<Dictionary<string, object>> WithLimit(this List<Dictionary<string, object>> rows, string what, double limit)
    {
        foreach (var row in rows)
            row["limit"] = what.Equals(row["what"]) ? limit : "";

        return rows;
    }

    private static Dictionary<string, object> Row(string what, double own, double other) =>
        new() { ["what"] = what, ["this"] = own, ["other"] = other, ["ratio"] = own / other };

    private static double Median(List<(string What, double Time)> times, string what)
    {
        var sorted = times.Where(one => one.What == what).Select(one => one.Time).Order().ToList();
        return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
    }
}
