using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Simulator.Aiming;
using Masterplan.Simulator.Checks;
using Masterplan.Simulator.Events;

namespace Masterplan.Scenarios.Simulation;

public sealed partial class PlantedFaultTests
{
    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "requests")]
    [InlineData("pkill -KILL -x haproxy", "its haproxy does not listen")]
    [InlineData("pkill -KILL -x kube-proxy", "No worker routes requests")]
    [InlineData("systemctl restart --no-block flanneld.service", "No worker routes requests")]
    public Task Restart_on_all_workers_is_found(string command, string how) =>
        ShouldBreakAsync(how, DuringRenewal(trial =>
        {
            foreach (var worker in trial.Scene.World.Nodes().Where(node => !trial.Scene.IsMaster(node)))
                _ = worker.Machine.Commands.RunAsync(command.Split(' '), null, CancellationToken.None);
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "requests")]
    public Task Gap_of_a_service_that_the_plan_has_not_announced_is_found() =>
        ShouldBreakAsync("Requests to 'shop/web' find no pod", DuringRenewal(trial =>
        {
            var names = Serving.ReadyPods(trial.Scene).Select(pod => $"{pod["metadata"]!["name"]}");
            foreach (var name in names.Where(name => name.StartsWith("web-", StringComparison.Ordinal)))
                trial.Scene.Workloads.Delete("pods", name);
        }));

    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "encryption")]
    [InlineData("^(send|require)", "sends pod traffic in plain text")]
    [InlineData("^peer", "WireGuard cuts off the pods")]
    public Task Wrong_settings_of_WireGuard_are_found(string lostLines, string how)
    {
        var exercise = DuringRenewal(trial =>
        {
            var machine = trial.Scene.World.Nodes()[^1].Machine;
            var lines = machine.Disk.ReadText(TunnelFiles.SettingsPath)!.Split('\n');
            machine.Disk.WriteText(TunnelFiles.SettingsPath, string.Join('\n', lines.Where(line => !Regex.IsMatch(line, lostLines))));
            _ = machine.Commands.RunAsync([TunnelFiles.Program, "apply"], null, CancellationToken.None);
        });

        return ShouldBreakAsync(how, exercise with { Adjust = spec => SpecEvents.WithEncryption(spec, isOn: true) });
    }

    private static Exercise DuringRenewal(Action<Trial> fault) => Planted(async trial =>
    {
        await trial.HappenAsync("renew");
        await trial.Pacer.StayAsync(TimeSpan.FromSeconds(1));
        fault(trial);
    });
}
