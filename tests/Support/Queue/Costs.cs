using System.Globalization;

namespace Masterplan.Tests.Queue;

/// <summary>The file tests/costs.tsv. Each line has a cost, a suite and a unit.</summary>
internal sealed class Costs
{
    private readonly Dictionary<(string Suite, string Unit), Cost> _known = [];

    public static Costs Parse(IEnumerable<string> lines)
    {
        var costs = new Costs();
        foreach (var (index, line) in lines.Index())
        {
            if (line.Split('\t') is not [var text, var suite, var unit] || Cost.Parse(text) is not { } cost)
                throw new FormatException($"Line {index + 1} of the costs must have seconds, a suite and a unit, separated by tabs.");
            costs._known[(suite, unit)] = cost;
        }

        return costs;
    }

    public Cost? Find(string suite, string unit) => _known.GetValueOrDefault((suite, unit));
}

/// <summary>Seconds of one core. A question mark follows an estimate.</summary>
internal sealed record Cost(decimal Seconds, bool IsEstimate)
{
    private const decimal OfLongCase = 15;
    private const decimal OfShortCase = 0.2m;
    private const decimal Highest = 100_000;

    public static Cost Guess(IEnumerable<bool> areLong) => new(areLong.Sum(isLong => isLong ? OfLongCase : OfShortCase), IsEstimate: true);

    public static Cost? Parse(string text)
    {
        var isEstimate = text.EndsWith('?');
        var number = isEstimate ? text[..^1] : text;
        var isNumber = decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds);
        return isNumber && seconds <= Highest ? new(seconds, isEstimate) : null;
    }

    public override string ToString() => IsEstimate ? $"{Seconds}?" : $"{Seconds}";
}
