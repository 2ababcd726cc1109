using Masterplan.Activities.Steps;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Clusters.Schedules;
using Masterplan.Host.Setup;

namespace Masterplan.Host.Commands;

internal static class SchedulesCommand
{
    private const string Listing = "List the schedules of all workflows, with their last result and next time.";

    private static readonly Argument<string> Name = new("schedule")
    {
        HelpName = "schedule",
        Description = "The schedule's id, or the name of its workflow.",
    };

    public static Command Create() => new Command("schedules", $"{Listing} Pause, resume or run one.")
    {
        CommonOptions.Server,
        CommonOptions.Create("list", Listing, CommonOptions.Server).Asking(ListAsync),
        Steering("pause", "Start no runs until it is resumed. Active runs continue."),
        Steering("resume", "Start runs again, from the next time."),
        CommonOptions.Create("run", "Start a run now, as the schedule does, and follow it.", Name).WithRehearsal().Running(RunAsync),
    }.Asking(ListAsync);

    private static Command Steering(string action, string description) =>
        CommonOptions.Create(action, description, Name, CommonOptions.Server).Changing(async (host, parsed, cancellationToken) =>
        {
            var schedule = await host.PostAsync<ScheduleLine>(PathOf(parsed, action), new { }, cancellationToken);
            var text = schedule.IsPaused
                ? $"The schedule '{schedule.Title}' is paused. Resume it with: masterplan schedules resume {schedule.Id}"
                : $"The schedule '{schedule.Title}' is active. Next run: {Next(schedule)}";
            parsed.Print(schedule, Printable.Line(text));
        });

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, cancellationToken);
        var started = await host.PostAsync<StartedRun>(PathOf(parsed, "run"), new { }, cancellationToken);
        return await new RunSession(host, parsed).FollowAsync(started.Run, resumed: false, cancellationToken);
    }

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var schedules = await host.GetAsync<IReadOnlyList<ScheduleLine>>("api/schedules", cancellationToken);
        parsed.Print(schedules, () => Write(schedules));
    }

    private static void Write(IReadOnlyList<ScheduleLine> schedules)
    {
        if (schedules.Count == 0)
        {
            Console.WriteLine("No published workflow has a schedule.");
            return;
        }

        Output.PrintTable(["SCHEDULE", "WHEN", "LAST RESULT", "NEXT"], schedules.Select(Row));
        foreach (var schedule in schedules.Where(schedule => schedule.Problem is not null))
            Console.WriteLine(Printable.Line($"'{schedule.Id}' has started no run. {schedule.Problem}"));
        Console.WriteLine("Shipped schedules act on a cluster only when its spec says that work is due.");
        if (schedules.Any(schedule => !schedule.IsServed))
            Console.WriteLine("Schedules start runs only while `masterplan serve` is running.");
    }

    private static string[] Row(ScheduleLine schedule) =>
        [NameOf(schedule), schedule.When, Result(schedule.Last), Next(schedule)];

    private static string Result(RunLine? run) => run is { IsLate: true } ? $"{run.StatusText} (late)" : run?.StatusText ?? "none";

    /// <summary>The id of a user's workflow is a random number. The subcommands take its name too.</summary>
    private static string NameOf(ScheduleLine schedule) =>
        RunLine.MayIdle.Contains(schedule.Id.Split(':')[0]) ? schedule.Id : schedule.Title;

    private static string Next(ScheduleLine schedule) => schedule switch
    {
        { IsPaused: true } => "paused",
        { IsServed: false, NextAt: { } next } when next < Surroundings.Current.Clock.GetUtcNow() => "needs a server",
        { NextAt: { } next } => Time(next),
        { Finding: not null } => "when found",
        _ => "never",
    };

    private static string Time(DateTimeOffset time) => $"{time.UtcDateTime:MM-dd HH:mm} UTC";

    private static string PathOf(ParseResult parsed, string action) =>
        $"api/schedules/{Uri.EscapeDataString(parsed.GetValue(Name)!)}/{action}";
}
