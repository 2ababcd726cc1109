using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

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
        CommonOptions.Create(
                "run", "Start a run now, as the schedule does, and follow it. In a terminal, it shows the plan and asks.",
                Name, CommonOptions.Yes, DryRun.Option, CommonOptions.Verbose)
            .WithRehearsal().Running(RunAsync),
    }.Asking(ListAsync);

    private static Command Steering(string action, string description) =>
        CommonOptions.Create(action, description, Name, CommonOptions.Server).Changing(async (host, parsed, cancellationToken) =>
        {
            var schedule = await host.PostAsync<ScheduleLine>(PathOf(parsed, action), new { }, cancellationToken);
            var text = schedule.IsPaused
                ? $"The schedule '{schedule.Title}' is paused. Resume it with: {Hints.Line("schedules", "resume", schedule.Id)}"
                : $"The schedule '{schedule.Title}' is active. Next run: {Next(schedule)}";
            parsed.Print(schedule, Printable.Line(text));
        });

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(DryRun.Option))
            return await PrintPlanAsync(parsed, cancellationToken);

        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, cancellationToken);
        host.Patience += RunPreviews.Patience;
        var start = new ConfirmedStart(parsed, cancellationToken) { ReadQuestion = _ => QuestionAsync(host, parsed, cancellationToken) };
        var yes = parsed.GetValue(CommonOptions.Yes) ? QueryString.Create(Answer.AcceptLosses.Path, "true") : QueryString.Empty;
        var started = await start.SendAsync(query =>
            host.PostAsync<StartedRun>($"{PathOf(parsed, "run")}{query.Add(yes)}", new { }, cancellationToken));
        if (started is null)
            return ExitCodes.Cancelled;

        return await new RunSession(host, parsed).FollowAsync(started.Run, resumed: false, cancellationToken);
    }

    private static async Task<Question?> QuestionAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var plan = await PlanAsync(host, parsed, cancellationToken);
        return new([.. LinesOf(plan, parsed)]) { Name = plan.NameToType, Plan = plan.AcceptedLosses };
    }

    private static async Task<int> PrintPlanAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        host.Patience += RunPreviews.Patience;
        var plan = await PlanAsync(host, parsed, cancellationToken);
        parsed.Print([plan], () =>
        {
            foreach (var line in LinesOf(plan, parsed))
                Console.WriteLine(Printable.Line(line));
        });
        return plan.Plans.Any(one => one.Obstacles.Count > 0) ? ExitCodes.Incomplete : ExitCodes.Success;
    }

    private static Task<SchedulePlan> PlanAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken) =>
        host.PostAsync<SchedulePlan>(PathOf(parsed, "dry-run"), new { }, cancellationToken);

    private static IEnumerable<string> LinesOf(SchedulePlan plan, ParseResult parsed)
    {
        yield return $"Plan of the schedule '{plan.Title}'.";
        if (plan.Plans.Count == 0)
            yield return SchedulePlan.Nothing;

        foreach (var one in plan.Plans)
        {
            yield return $"{SchedulePlan.HeadingOf(one)}{CloudName.Suffix(one.Cloud)}:";

            // The first line sums up the changes of a cluster.
            var lines = PlanText.Lines(one, parsed.GetValue(CommonOptions.Verbose));
            foreach (var line in one.Cluster.Length == 0 ? lines.Skip(1) : lines)
                yield return $"  {line}";
        }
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
            Console.WriteLine($"Schedules start runs only while {Hints.Code("serve")} is running.");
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
