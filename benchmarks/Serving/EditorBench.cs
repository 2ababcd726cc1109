using System.CommandLine;
using System.Diagnostics;
using Masterplan.Bench.Reports;
using Microsoft.Playwright;

namespace Masterplan.Bench.Serving;

/// <summary><c>editor</c>: from the request for Studio's designer to the first activity of <c>cluster-bootstrap</c> drawn, in Debian's Chromium with a profile on disk, as people have it.</summary>
internal static class EditorBench
{
    private const int Loads = 5;
    private const string Drawn = ".x6-node .activity-label";
    private const string List = "/studio/workflows/definitions";
    private static readonly Option<string> Chromium = new("--chromium") { Description = "The browser.", DefaultValueFactory = _ => "/usr/bin/chromium" };

    public static Command Create()
    {
        var command = new Command("editor", $"Opens the designer {Loads} times with an empty cache, as often with a full one, and as often from the list of workflows: how long until it is drawn.") { ServedProgram.Program, ServedProgram.Folder, Chromium, Alternation.Against, Alternation.Rounds, Report.Json };
        command.SetAction(async parsed =>
        {
            var program = parsed.GetValue(ServedProgram.Program)!;
            var rows = parsed.GetValue(Alternation.Against) is { } peer
                ? await Alternation.CompareAsync(program, peer, parsed.GetValue(Alternation.Rounds), one => TimesAsync(parsed, one, 1))
                : [.. (await TimesAsync(parsed, program, Loads)).GroupBy(one => one.What, one => one.Time, (what, all) => Row(what, [.. all]))];
            Report.Write(rows, parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string What, double Time)>> TimesAsync(ParseResult parsed, string program, int loads)
    {
        var folder = parsed.GetValue(ServedProgram.Folder)!;
        await using var served = await ServedProgram.StartAsync(program, folder);
        using var playwright = await Playwright.CreateAsync();
        var times = new List<(string What, double Time)>();
        for (var load = 0; load < loads; load++)
        {
            var profile = Directory.CreateDirectory(Path.Combine(folder, $"masterplan-profile-{Guid.NewGuid():n}"));
            await using (var window = await OpenAsync(playwright, parsed.GetValue(Chromium)!, profile.FullName, served))
            {
                times.Add(("with an empty cache", await LoadAsync(window)));
                // The browser keeps compiled code from the second load on.
                await LoadAsync(window);
                times.Add(("with a full cache", await LoadAsync(window)));
                times.Add(("from the list of workflows", await GoOnAsync(window)));
            }

            profile.Delete(recursive: true);
        }

        return times;
    }

    private static async Task<IBrowserContext> OpenAsync(IPlaywright playwright, string chromium, string profile, ServedProgram served)
    {
        var window = await playwright.Chromium.LaunchPersistentContextAsync(profile, new()
        {
            BaseURL = served.Client.BaseAddress!.ToString(),
            ViewportSize = new() { Width = 1600, Height = 1000 },
            ExecutablePath = chromium,
            Args = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
        });
        window.SetDefaultTimeout(120_000);
        var answer = await window.APIRequest.PostAsync("/login", new() { Form = window.APIRequest.CreateFormData().Set("name", "admin").Set("password", ServedProgram.Password), MaxRedirects = 0 });
        return answer.Status is 302 or 303 ? window : throw new InvalidOperationException($"The login was answered with {answer.Status}.");
    }

    private static async Task<double> LoadAsync(IBrowserContext window)
    {
        var page = await window.NewPageAsync();
        var began = Stopwatch.GetTimestamp();
        await page.GotoAsync($"{List}/cluster-bootstrap/edit", new() { WaitUntil = WaitUntilState.Commit });
        await page.WaitForSelectorAsync(Drawn);
        var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await page.CloseAsync();
        return took;
    }

    /// <summary>From the click on the workflow in the list.</summary>
    private static async Task<double> GoOnAsync(IBrowserContext window)
    {
        var page = await window.NewPageAsync();
        await page.GotoAsync(List);
        var row = page.Locator("tbody tr", new() { HasText = "cluster-bootstrap" }).First;
        await row.WaitForAsync();
        var began = Stopwatch.GetTimestamp();
        await row.ClickAsync();
        await page.WaitForSelectorAsync(Drawn);
        var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await page.CloseAsync();
        return took;
    }

    private static Dictionary<string, object> Row(string what, List<double> times)
    {
        times.Sort();
        return new() { ["editor"] = what, ["median"] = times[times.Count / 2], ["slowest"] = times[^1], ["unit"] = "s" };
    }
}
