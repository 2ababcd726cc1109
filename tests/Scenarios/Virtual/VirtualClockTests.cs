using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Scenarios.Virtual;

public sealed class VirtualClockTests
{
    private static readonly DateTimeOffset Start = new(2031, 3, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public Task Clock_stands_still_while_work_is_queued_and_then_jumps() => OnClockAsync(async clock =>
    {
        var month = Task.Delay(TimeSpan.FromDays(30), clock);
        for (var i = 0; i < 1000; i++)
            await Task.Yield();
        clock.GetUtcNow().ShouldBe(Start);

        await month;

        clock.GetUtcNow().ShouldBe(Start.AddDays(30));
    });

    [Fact]
    public Task Held_clock_does_not_jump() => OnClockAsync(async clock =>
    {
        var hour = Task.Delay(TimeSpan.FromHours(1), clock);
        using (clock.Hold())
        {
            using var other = new VirtualClock(Start);
            await Task.Delay(TimeSpan.FromDays(1), other);
            (hour.IsCompleted, clock.GetUtcNow()).ShouldBe((false, Start));
        }

        await hour;
    });

    [Fact]
    public Task Periodic_timer_fires_once_for_a_sleep() => OnClockAsync(async clock =>
    {
        var ticks = 0;
        await using var timer = clock.CreateTimer(_ => ticks++, null, TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));

        clock.Sleep(TimeSpan.FromDays(7));
        await Task.Delay(TimeSpan.FromSeconds(90), clock);

        ticks.ShouldBe(2);
    });

    [Fact]
    public Task Killed_process_runs_no_further_line_even_if_its_request_is_answered() => OnClockAsync(async clock =>
    {
        var (network, lines) = (new MemoryNetwork(), new List<string>());
        var client = new VirtualProcess(clock, network, 1);
        using var server = network.Listen("example.org:80", async _ =>
        {
            lines.Add("served");
            await client.KillAsync();
        });

        _ = client.RunAsync(async () =>
        {
            using var http = new HttpClient(new MemoryHandler(client));
            await ((Task)http.GetAsync(new Uri("http://example.org/"))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lines.Add("continued");
            return 0;
        });
        await Task.Delay(TimeSpan.FromDays(1), clock);

        lines.ShouldBe(["served"]);
    });

    private static Task OnClockAsync(Func<VirtualClock, Task> test) => Task.Run(async () =>
    {
        using var clock = new VirtualClock(Start);
        await test(clock);
    });
}
