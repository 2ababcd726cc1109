using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Server.Api;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Pages;

/// <summary>Reads its view again after events that matter, and sends the sections that differ. The view is null once its subject is
/// gone.</summary>
internal sealed record LivePage(Func<CancellationToken, Task<View?>> ReadAsync, Predicate<RunEvent> Matters)
{
    public const string Suffix = "/live";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The state of nodes and the like change without an event.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    /// <summary>A large page pauses longer, and so leaves the processor to the runs.</summary>
    private const int PausesPerRendering = 4;

    public static void Map(
        IEndpointRouteBuilder app, string path, Func<HttpContext, Task<LivePage?>> find, AccessRole role = AccessRole.Viewer)
    {
        // A handler that takes only the context would count as a request delegate, whose result is dropped.
        app.MapGet(path, (HttpContext context, CancellationToken token) => AnswerAsync(find(context), token)).Demand(role);
        app.MapGet(path.TrimEnd('/') + Suffix, async (HttpContext context, CancellationToken _) =>
            await find(context) is { } page ? page.Stream(context) : Results.NoContent()).Demand(role);
    }

    /// <summary>For a page that follows no run, and is only read again every few seconds.</summary>
    public static void MapPolled(
        IEndpointRouteBuilder app, string path, AccessRole role, Func<HttpContext, CancellationToken, Task<View?>> read) =>
        Map(app, path, context => Task.FromResult<LivePage?>(new(token => read(context, token), _ => false)), role);

    /// <summary>For lists of runs, which do not show steps.</summary>
    public static bool ChangesARun(RunEvent happened) =>
        happened.InstanceId == happened.RootInstanceId && happened.ActivityId is null || happened.EventName is "Faulted";

    public static async Task<IResult> AnswerAsync(Task<LivePage?> finding, CancellationToken cancellationToken)
    {
        var view = await finding is { } page ? await page.ReadAsync(cancellationToken) : null;
        return view?.Answer() ?? Message.NotFound();
    }

    private LiveResult Stream(HttpContext context) => new((stream, token) => WriteAsync(stream, context, token));

    private async Task WriteAsync(EventStream stream, HttpContext context, CancellationToken cancellationToken)
    {
        var clock = context.RequestServices.GetRequiredService<TimeProvider>();
        await using var signal = new RunSignal(context.RequestServices.GetRequiredService<IRunEvents>(), Matters, clock);
        var sent = new Dictionary<string, string>(StringComparer.Ordinal);
        var began = clock.GetTimestamp();
        while (await ReadAsync(cancellationToken) is { } view)
        {
            var sections = await view.RenderSectionsAsync(context);
            var changed = sections.Where(section => sent.GetValueOrDefault(section.Id) != section.Html).ToList();
            foreach (var (id, html) in changed)
            {
                sent[id] = html;
                stream.Add("section", null, new { id, html });
            }

            var pause = PauseAfter(clock.GetElapsedTime(began));
            if (changed.Count > 0)
                await stream.FlushAsync(cancellationToken);
            else if (stream.IsBeatDue)
                await stream.BeatAsync(cancellationToken);

            await Task.Delay(pause, clock, cancellationToken);
            await signal.WaitAsync(Longest, cancellationToken);
            began = clock.GetTimestamp();
        }

        await stream.SendAsync("gone", null, new { }, cancellationToken);
    }

    private static TimeSpan PauseAfter(TimeSpan rendering) =>
        TimeSpan.FromTicks(Math.Clamp(rendering.Ticks * PausesPerRendering, Pause.Ticks, Longest.Ticks));
}
