using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Host.Commands;

internal static class RehearsalCommand
{
    public static Command Create() =>
        new("rehearsal", "Start, stop or inspect the simulated Exoscale, which runs as a background process.")
    {
        Start(), Stop(), Status(), OsUpdate(), Serve(),
    };

    private static Command Start() => Create(
        "start", $"Start the simulated cloud, or change a running one. Faults: {string.Join(", ", FaultNames.All)}.",
        async (process, parsed, cancellationToken) =>
        {
            var running = await process.StartAsync(parsed.Rehearsal(), cancellationToken);
            return (running, $"The rehearsal serves at {running.Endpoint} "
                + $"(process {running.Pid}, speed {running.Speed}, faults {Words(running.Faults)}, seed {running.Seed}).");
        }).WithRehearsal();

    private static Command Stop() =>
        Create("stop", "Stop the simulated cloud; its state stays.", async (process, _, cancellationToken) =>
    {
        var stopped = await process.StopAsync(cancellationToken);
        return (new { stopped }, stopped ? "The rehearsal was stopped; its state stays." : "No rehearsal was running here.");
    });

    private static Command Status() => Create(
        "status", "Show the simulated cloud's address, and the credentials that any Exoscale client can use there (--json).",
        async (process, _, cancellationToken) =>
        {
            var (description, status) = (process.Describe(), await process.StatusAsync(cancellationToken));
            var counts = string.Join(", ", status?.Counts.Select(count => $"{count.Value} {count.Key}") ?? []);
            return (new
            {
                running = status is not null, endpoint = description?.Endpoint, apiKey = description?.ApiKey,
                apiSecret = description?.ApiSecret, speed = description?.Speed, faults = description?.Faults, seed = description?.Seed,
                pid = status?.Pid, counts = status?.Counts, mutations = status?.Mutations,
            }, status is null ? "No rehearsal is running here." : $"The rehearsal serves at {status.Endpoint} "
                + $"(process {status.Pid}, speed {status.Speed}, faults {Words(status.Faults)}): {counts}.");
        });

    private static Command OsUpdate() => Create(
        "os-update", "Simulate an update of the operating system, so that every node needs a reboot.",
        async (process, _, cancellationToken) =>
        {
            var nodes = await RehearsalProcess.UpdateOperatingSystemAsync(await process.StartAsync(new RehearsalStart(), cancellationToken),
                cancellationToken);
            return (new { nodes }, nodes.Count == 0 ? "No node is running." : $"These wait for a reboot "
                + $"now: {string.Join(", ", nodes)}. {Hints.Code("maintenance", "NAME", "--now")} reboots them one at a time.");
        });

    /// <summary>The rehearsal's own process runs this command.</summary>
    private static Command Serve() => new Command("serve", "Serve the rehearsal in this process.") { Hidden = true }.WithRehearsal()
        .Running((parsed, cancellationToken) => RehearsalServer.RunAsync(new RehearsalOptions
        {
            DataFolder = DataFolder.Choose(parsed.GetValue(CommonOptions.Data)),
            Speed = parsed.GetValue(CommonOptions.Speed) ?? RehearsalOptions.DefaultSpeed,
            Faults = parsed.Rehearsal().Faults ?? [],
            Seed = parsed.GetValue(CommonOptions.Seed) ?? 1,
            HasLargeQuotas = Settings.Read("MASTERPLAN_LARGE_QUOTAS") is not null,
        },
            new SimulatedNodesModule(),
            cancellationToken));

    private static Command Create(
        string name, string description, Func<RehearsalProcess, ParseResult, CancellationToken, Task<(object Json, string Text)>> act) =>
        new Command(name, description).Running(async (parsed, cancellationToken) =>
        {
            var (json, text) = await act(new(parsed.Folder().Root, Surroundings.Current.Clock), parsed, cancellationToken);
            parsed.Print(json, text);
            return ExitCodes.Success;
        });

    private static string Words(IReadOnlyList<string> faults) => faults.Count == 0 ? "none" : string.Join(", ", faults);
}
