using Masterplan.Host.Commands;
using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator;

namespace Masterplan.Scenarios.Virtual;

public sealed class VirtualProcessTests
{
    private static readonly DateTimeOffset Start = new(2031, 3, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Killed_bootstrap_continues_and_the_same_seeds_repeat_every_line()
    {
        var first = await KillAndContinueAsync();

        first.ShouldContain("run-resumed");
        first.ShouldContain("\"time\":\"2031-03-01T00:0");
        (await KillAndContinueAsync()).ShouldBe(first);
    }

    private static Task<string> KillAndContinueAsync() => Task.Run(async () =>
    {
        var folder = Directory.CreateTempSubdirectory("masterplan-virtual-").FullName;
        using var clock = new VirtualClock(Start);
        var network = new MemoryNetwork();
        var rehearsal = await RunningRehearsal.StartAsync(new VirtualProcess(clock, network, 1), new() { DataFolder = $"{folder}/data" });
        var output = new StringWriter();
        var variables = new Dictionary<string, string?> { ["MASTERPLAN_DATA"] = $"{folder}/data", ["MASTERPLAN_KEYS"] = $"{folder}/keys" };

        var killed = new VirtualProcess(clock, network, 2);
        _ = BootstrapAsync(killed);
        await Task.Delay(TimeSpan.FromMinutes(3), clock);
        await killed.KillAsync();
        var exitCode = await BootstrapAsync(new(clock, network, 3));

        await rehearsal.DisposeAsync();
        Directory.Delete(folder, recursive: true);
        exitCode.ShouldBe(0, output.ToString());
        return output.ToString();

        Task<int> BootstrapAsync(VirtualProcess process) => VirtualProgram.RunAsync(process, new(variables, output, output),
            () => CommandRunner.RunAsync(RootCommandFactory.Create(), ["bootstrap", "demo", "--cloud", "rehearsal", "--json"]));
    });
}
