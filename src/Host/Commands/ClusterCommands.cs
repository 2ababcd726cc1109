namespace Masterplan.Host.Commands;

internal static class ClusterCommands
{
    private static readonly Option<int> More =
        CommonOptions.Of<int>("--workers", "N", "The total number of workers; never fewer than there are.", isRequired: true);
    private static readonly Option<int?> Fewer = CommonOptions.Of<int?>("--workers", "N",
        "The total number of workers; never more than there are. Those with the highest numbers go.");
    private static readonly Option<string[]> Nodes =
        CommonOptions.Of<string[]>("--node", "NODE", "A worker to remove, such as demo-worker-2. May be repeated.");
    private static readonly Option<string> Pool = CommonOptions.Of<string>("--pool", "POOL", "The workers' pool (default: worker).");
    private static readonly Option<string> To = CommonOptions.Of<string>("--to", "VERSION",
        "The Kubernetes version, as v1.37.1; one minor version at a time.", isRequired: true);
    private static readonly Option<bool> Check =
        CommonOptions.Of<bool>("--check", null, "Only show what to fix before the upgrade. Changes nothing.");
    private static readonly Option<bool> Now =
        CommonOptions.Of<bool>("--now", null, "Reboot now, whatever the maintenance windows say.");
    private static readonly Option<string?> Unlock = CommonOptions.Of<string?>("--unlock", "HOLDER",
        "Release the reboot lock of a machine, or the disruption lock of a run that has ended.");
    private static readonly Argument<string> Master = new("master") { Description = "The master's name, such as demo-master-2." };
    private static readonly Option<bool> DeleteVolumes = CommonOptions.Of<bool>("--delete-volumes", null,
        "Delete the volumes and snapshots too, with their data. Without it they stay, and are named.");

    public static Option<string> Backup { get; } = CommonOptions.Of("--backup", "ID",
        "The backup's id, as `backup NAME --list` shows it (default: the newest).", _ => EtcdBackups.Latest);

    public static Command Bootstrap() => CommonOptions.Create("bootstrap",
        "Build a cluster, or bring one to what its spec says. May be run at any time.",
        CommonOptions.Cluster, SpecCommand.File, SpecCommand.AdoptDefaults, SpecCommand.StartEmpty, CommonOptions.Yes,
        CommonOptions.Webhook)
        .WithRehearsal().Running(BootstrapAsync);

    public static Command WorkerAdd() => Starting("worker-add", "Add workers up to a total number.", [More, Pool], "worker-add",
        parsed => [("Workers", parsed.GetValue(More)), ("Pool", parsed.GetValue(Pool))]);

    public static Command WorkerRemove() => Starting("worker-remove", "Remove workers down to a total number, or certain ones.",
        [Fewer, Pool, Nodes, CommonOptions.Yes], "worker-remove",
        parsed => [("Workers", parsed.GetValue(Fewer)), ("Pool", parsed.GetValue(Pool)),
            ("Nodes", string.Join(',', parsed.GetValue(Nodes) ?? []))]);

    public static Command Upgrade() => Starting("upgrade", "Upgrade a cluster to a Kubernetes version.", [To, Check], "cluster-upgrade",
        parsed => [("Version", parsed.GetValue(To))], (parsed, token) => parsed.GetValue(Check) ? CheckAsync(parsed, token) : null);

    public static Command MasterReplace() => Starting("master-replace", "Replace the machine of a master, lost or not.",
        [Master, CommonOptions.Yes], "master-replace", parsed => [("Node", parsed.GetValue(Master))]);

    public static Command Maintenance() => Starting("maintenance",
        "Reboot the nodes that wait for it, one at a time, inside the maintenance windows.", [Now, Unlock], "os-maintenance",
        parsed => [("IgnoreWindows", parsed.GetValue(Now))],
        (parsed, token) => parsed.GetValue(Unlock) is { } holder ? UnlockAsync(parsed, holder, token) : null);

    public static Command Compact() => Starting("compact", "Return the unused space of etcd, and let a full etcd accept changes again.",
        [], "etcd-compaction", _ => []);

    public static Command Restore() => Starting("restore", "Restore a cluster from a backup, lost masters included.",
        [Backup, CommonOptions.Yes], "cluster-restore", parsed => [("Backup", parsed.GetValue(Backup))]);

    public static Command Teardown() => Starting("teardown", "Delete everything that a cluster holds, and prove that nothing is left.",
        [DeleteVolumes, CommonOptions.Yes], "cluster-teardown",
        parsed => [(ClusterWorkflows.DeleteVolumes, parsed.GetValue(DeleteVolumes))]);

    private static async Task<int> BootstrapAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        List<(string, object?)> input = [(ClusterWorkflows.Spec, await SpecCommand.ReadFileAsync(parsed, cancellationToken))];
        if (parsed.GetValue(SpecCommand.AdoptDefaults))
            input.Add((ClusterWorkflows.AdoptDefaults, true));
        if (parsed.GetValue(SpecCommand.StartEmpty))
            input.Add((ClusterWorkflows.StartEmpty, true));
        return await RunSession.RunAsync(parsed, "cluster-bootstrap", cancellationToken, [.. input]);
    }

    private static async Task<int> CheckAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        var path = parsed.ClusterPath($"/upgrade-outlook?version={Uri.EscapeDataString(parsed.GetValue(To)!)}");
        var (findings, losses) = await host.GetAsync<UpgradeOutlook>(path, cancellationToken);
        foreach (var loss in losses)
            parsed.Print(new { loss }, $"Loss: {loss}");
        foreach (var finding in findings)
            parsed.Print(new { finding }, finding);
        if (findings.Count == 0 && !parsed.GetValue(CommonOptions.Json))
            Console.WriteLine("Nothing has to be fixed before this upgrade.");
        return findings.Count == 0 ? ExitCodes.Success : ExitCodes.BadInput;
    }

    private static async Task<int> UnlockAsync(ParseResult parsed, string holder, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        await host.DeleteAsync(parsed.ClusterPath($"/locks/{Uri.EscapeDataString(holder)}"), cancellationToken);
        Console.WriteLine($"The lock that '{holder}' held on cluster '{parsed.GetValue(CommonOptions.Cluster)}' is released.");
        return ExitCodes.Success;
    }

    /// <summary>Starts a workflow, unless the options ask for something else.</summary>
    public static Command Starting(string name, string description, IEnumerable<Symbol> more, string definitionId,
        Func<ParseResult, (string Name, object? Value)[]> read, Func<ParseResult, CancellationToken, Task<int>?>? other = null) =>
        CommonOptions.Create(name, description, [CommonOptions.Cluster, .. more, CommonOptions.Webhook]).WithRehearsal()
            .Running((parsed, token) => other?.Invoke(parsed, token) ?? RunSession.RunAsync(parsed, definitionId, token, read(parsed)));
}
