using Masterplan.Activities.Nodes.Ssh;
using Masterplan.Lab.Faults;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>Breaks a lab's cluster with one fault after another, and judges the output of <c>status</c>.</summary>
internal sealed class FaultRun(LabDescription lab, TextWriter output, TextWriter log, CancellationToken stop)
{
    /// <summary>One a second. A remedy may have rebooted the node.</summary>
    private const int ConnectionAttempts = 120;

    /// <summary>Kubernetes itself needs about a minute to notice a silent node.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan BetweenReadings = TimeSpan.FromSeconds(2);

    public bool FollowsRemedies { get; init; } = true;

    /// <exception cref="LabException">A name is unknown.</exception>
    public static IReadOnlyList<Fault> Select(string[] names)
    {
        var known = FaultList.All.ToDictionary(fault => fault.Name);
        if (names.FirstOrDefault(name => !known.ContainsKey(name)) is { } unknown)
            throw new LabException($"There is no fault '{unknown}'. The faults are:\n{string.Join('\n', known.Keys)}");
        return names.Length == 0 ? FaultList.All : [.. names.Select(name => known[name])];
    }

    public async Task<int> RunAsync(IReadOnlyList<Fault> faults)
    {
        var sound = await WaitUntilHealthyAsync(Patience, "before the first fault");
        if (lab.StandIns.Count > 0 || sound.NodesOf("master").Count != 3 || sound.NodesOf("worker").Count < 2)
            throw new LabException("The faults need a lab with real Kubernetes, three masters and at least two workers.");

        await output.WriteLineAsync(Outcome.Heading);
        var outcomes = new List<Outcome>();
        foreach (var fault in faults)
        {
            var outcome = await TryAsync(fault, sound);
            outcomes.Add(outcome);
            await output.WriteLineAsync(outcome.ToString());
            foreach (var harm in outcome.Harms)
                await output.WriteLineAsync($"    harmful: {harm}");
            if (!outcome.IsNamed)
                await output.WriteLineAsync($"    {Describe(outcome.Readings[^1])}");
            await WaitUntilHealthyAsync(Recovery, $"after '{fault.Name}' was undone");
        }

        await output.WriteLineAsync(Outcome.Summarize(outcomes));
        return outcomes.All(outcome => outcome.HasPassed) ? 0 : 1;
    }

    public async Task<int> CountFalseAlarmsAsync(int readings)
    {
        var alarms = 0;
        for (var number = 1; number <= readings; number++)
        {
            var reading = await ReadAsync();
            await output.WriteLineAsync($"Reading {number}: {Describe(reading)}");
            if (!reading.IsHealthy)
                alarms++;
        }

        await output.WriteLineAsync($"Readings: {readings}. False alarms: {alarms}.");
        return alarms == 0 ? 0 : 1;
    }

    private static string Describe(Reading reading) =>
        reading.Health + string.Concat(reading.Complaints.Select(condition => $"\n    {condition}"));

    private async Task<Outcome> TryAsync(Fault fault, Reading sound)
    {
        var broken = fault.Choose(sound.NodesOf("master"), sound.NodesOf("worker"));
        var peers = sound.NodesOf(fault.Place == Place.Worker ? "worker" : "master").Except(broken).Select(node => lab.Nodes[node]);
        var variables = $"PEERS={string.Join(',', peers)}";
        await LogAsync($"Fault {fault.Name} {string.Join(' ', broken)}");
        try
        {
            await RunScriptAsync(broken, $"set -e; {variables}\n{fault.Break}");
            if (fault.Trigger is not null)
                await RunScriptAsync([], $"set -e\n{fault.Trigger}");
            var readings = await ReadUntilAsync(reading => !reading.IsHealthy && reading.Causes(fault, broken).Count > 0, Patience);
            var outcome = new Outcome(fault, broken, readings);
            return outcome with { Remedy = await FollowRemediesAsync(outcome) };
        }
        finally
        {
            await LogAsync($"Undoing {fault.Name}");
            if (fault.CleanUp is not null)
                await RunScriptAsync([], $"{fault.CleanUp}\ntrue");
            await RunScriptAsync(broken, $"{variables}\n{fault.Undo}\ntrue");
        }
    }

    /// <summary>Runs each cause's first remedy that has commands. No machine is replaced, because the next faults need it.</summary>
    private async Task<string> FollowRemediesAsync(Outcome outcome)
    {
        if (outcome.Causes.All(cause => cause.Remedies.Count == 0))
            return "none";
        var remedies = outcome.Causes.SelectMany(cause => cause.Remedies.Where(remedy => remedy.Commands.Length > 0).Take(1)).ToList();
        if (remedies.Count == 0)
            return "by hand";
        if (!FollowsRemedies || outcome.Harms.Count > 0 || remedies.Any(remedy => remedy.Replaces))
            return "not tried";

        foreach (var command in remedies.DistinctBy(remedy => remedy.ToString()).SelectMany(remedy => remedy.Commands))
        {
            await LogAsync($"Remedy: {string.Join(' ', command)}");
            var (code, printed, error) = await InsideAsync([LabCloud.Program, .. command]);
            await LogAsync($"Exit code {code}\n{printed}{error}");
            if (code != 0)
                return $"FAILED with code {code}";
        }

        var readings = await ReadUntilAsync(reading => reading.IsHealthy, Recovery);
        return readings[^1].IsHealthy ? Outcome.Helped : "DID NOT HELP";
    }

    private async Task<Reading> WaitUntilHealthyAsync(TimeSpan limit, string when)
    {
        var last = (await ReadUntilAsync(reading => reading.IsHealthy, limit))[^1];
        return last.IsHealthy ? last : throw new LabException($"Cluster '{lab.Name}' did not become healthy {when}: {Describe(last)}");
    }

    private async Task<List<Reading>> ReadUntilAsync(Func<Reading, bool> isDone, TimeSpan limit)
    {
        var started = TimeProvider.System.GetTimestamp();
        List<Reading> readings = [await ReadAsync()];
        while (!isDone(readings[^1]) && TimeProvider.System.GetElapsedTime(started) < limit)
        {
            await Task.Delay(BetweenReadings, TimeProvider.System, stop);
            readings.Add(await ReadAsync());
        }

        return readings;
    }

    private async Task<Reading> ReadAsync()
    {
        var (code, json, error) = await InsideAsync(LabCloud.Program, "status", lab.Name, "--json");
        stop.ThrowIfCancellationRequested();
        if (!json.StartsWith('{') || Reading.Parse(json) is not { Health: not null } reading)
            throw new LabException($"`status {lab.Name} --json` ended with code {code}: {error}{json}");
        await LogAsync(Describe(reading));
        return reading;
    }

    /// <summary>Without nodes, the script runs beside the cluster.</summary>
    private async Task RunScriptAsync(IReadOnlyList<string> nodes, string script)
    {
        var functions = $$"""
            CLUSTER={{lab.Name}}
            masterplan() { {{Shell.Quote(LabCloud.Program)}} "$@"; }
            portal() { {{Shell.Quote(Environment.ProcessPath!)}} portal $CLUSTER "$1"; }

            """;
        string[] shell = ["sh", "-c", nodes.Count == 0 ? functions + script : script];
        foreach (var command in nodes.Select(node => lab.Ssh(node, shell, ConnectionAttempts)).DefaultIfEmpty(shell))
        {
            var (code, _, error) = await InsideAsync(command);
            if (code != 0)
                throw new LabException($"This script ended with code {code}: {error.Trim()}\n{script}");
        }
    }

    private async Task<(int Code, string Output, string Error)> InsideAsync(params string[] argv)
    {
        var environment = new Dictionary<string, string>(lab.Environment)
        {
            ["KUBECONFIG"] = lab.Kubeconfig,
            ["MASTERPLAN_CALLED_AS"] = "masterplan",
        };
        using var process = Tool.Start("nsenter", [$"--net=/run/netns/{lab.Network}", "timeout", "15m", .. argv], environment);
        return await Tool.EndAsync(process);
    }

    private Task LogAsync(string text) => log.WriteLineAsync($"{TimeProvider.System.GetUtcNow():HH:mm:ss} {text}");
}
