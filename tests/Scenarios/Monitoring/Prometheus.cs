using System.Text.Json;
using System.Text.RegularExpressions;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Monitoring;

/// <summary>Scrapes a server once a minute on the virtual clock, and lets promtool evaluate the shipped rules on these samples.</summary>
internal sealed partial class Prometheus(Stage stage, HttpClient server)
{
    private const string Target = "job=\"masterplan\",instance=\"server\"";

    private readonly List<Dictionary<string, string>> _scrapes = [];

    public static string Rules => Repository.PathOf("ops", "alerts.yml");

    /// <summary>The minute of the last scrape.</summary>
    public int Minute => _scrapes.Count - 1;

    public async Task ScrapeAsync(int minutes)
    {
        for (var minute = 0; minute < minutes; minute++)
        {
            await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock);
            var text = await TryReadAsync();
            var samples = Sample().Matches(text ?? "").ToDictionary(SeriesOf, sample => sample.Groups["value"].Value);
            samples[$"up{{{Target}}}"] = text is null ? "0" : "1";
            _scrapes.Add(samples);
        }
    }

    /// <summary>The alert must be neither pending nor firing at the first minute, and must fire now.</summary>
    public async Task ShouldFireAsync(string alert, int quietAt)
    {
        var input =
            from series in _scrapes.SelectMany(scrape => scrape.Keys).Distinct()
            select new { series, values = string.Join(' ', _scrapes.Select(scrape => scrape.GetValueOrDefault(series, "stale"))) };
        object[] expectations =
        [
            Expect(quietAt, $"count(ALERTS{{alertname='{alert}'}}) or vector(0)", value: 0),
            Expect(Minute, $"group(ALERTS{{alertname='{alert}',alertstate='firing'}})", value: 1),
        ];
        var test = new { interval = "1m", input_series = input, promql_expr_test = expectations };
        var file = stage.Write(JsonSerializer.Serialize(new { rule_files = new[] { Rules }, tests = new[] { test } }));

        using var hold = ((VirtualClock)stage.Clock).Hold();
        using var promtool = new ChildProcess("promtool", ["test", "rules", file], new Dictionary<string, string?>());
        var ended = await promtool.EndAsync();
        var last = string.Join('\n', _scrapes[^1].Where(sample => !sample.Key.Contains("duration") && !sample.Key.Contains("waiting")));
        ended.ExitCode.ShouldBe(0, $"{ended.Output}{ended.Errors}\nThe last scrape:\n{last}");
    }

    private static object Expect(int minute, string expr, int value) =>
        new { expr, eval_time = $"{minute}m", exp_samples = new[] { new { labels = "{}", value } } };

    private static string SeriesOf(Match sample) => $"{sample.Groups["name"]}{{{Target},{sample.Groups["labels"]}}}";

    [GeneratedRegex(@"^(?<name>masterplan_\w+)(?<!_bucket)\{(?<labels>.*)\} (?<value>\S+)", RegexOptions.Multiline)]
    private static partial Regex Sample();

    private async Task<string?> TryReadAsync()
    {
        try
        {
            return await server.GetStringAsync("metrics");
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
