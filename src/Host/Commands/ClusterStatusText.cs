using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class ClusterStatusText
{
    public static void Write(ClusterStatus status)
    {
        if (status.Health == HealthVerdict.Behind)
        {
            Console.WriteLine(Hints.Show(status.Conditions[0].Hinted));
            return;
        }

        if (status.Problem is { } problem)
            Console.WriteLine($"Cluster '{status.Cluster}' is broken. {problem}");
        if (status.Nodes.Count > 0)
            WriteState(status);
        else
            WriteRuns(status);
        foreach (var warning in status.Warnings.Concat(status.Leftovers).Append(status.UnappliedSettings).OfType<string>())
            Console.WriteLine($"Warning: {warning}");
        foreach (var line in NewerDefaultsText.Lines(status.Cluster, status.NewerDefaults))
            Console.WriteLine(line);
        WorkflowsCommand.WriteUpdates(Console.Out, status.WorkflowUpdates);
    }

    public static string Describe(RunLine run)
    {
        var subject = Printable.Line($"{run.Workflow ?? run.Definition} {run.Id}");
        var details = $"Details: {Hints.Code("runs", "show", run.Id)}";
        return run switch
        {
            { Status: RunLine.Interrupted } =>
                $"Interrupted: {subject}. No process is executing it. To continue, repeat the command that started it. {details}",
            { IsPaused: true } => $"Paused: {subject}. Continue with: {Hints.Code("runs", "resume", run.Id)}",
            { Incidents: > 0 } => $"Suspended: {subject}, with {Plural.Of(run.Incidents, "open incident")}. {details}",
            { Status: RunLine.Suspended } => $"Suspended: {subject}. {details}",
            _ => $"Under way: {subject}. {details}",
        };
    }

    private static void WriteState(ClusterStatus status)
    {
        Console.WriteLine(Heading(status));
        WriteAttention(status);
        WriteRuns(status);
        Output.PrintTable(["NODE", "ROLE", "ADDRESS", "KUBELET", "STATE", "OS"], status.Nodes.Select(node => Row(node, status)));
        WriteChoices(status);
        foreach (var etcd in status.Etcd.Where(etcd => !HasFinding(etcd, status)))
            Console.WriteLine($"{etcd.Id}-etcd: {etcd.Summary}.");
        if (status.Etcd.Count == 0 && status.ApiServer is not null)
            Console.WriteLine("etcd: unknown, because no master could be asked over SSH.");
        if (status.CertificateDays is { } days)
            Console.WriteLine(CertificateLife.Advise(status.Cluster, days));
        if (status.Rotation is { } rotation)
            Console.WriteLine($"Rotation: {Hints.Show(new(rotation.TextParts))}");
        foreach (var client in status.Rotation?.OldCredentials ?? [])
            Console.WriteLine(Printable.Line($"  {client}"));
        if (status.Upgrade is { } upgrade)
            Console.WriteLine($"Upgrade: {Hints.Show(new(upgrade.TextParts))}");
        if (status.Patches is { } patches)
            Console.WriteLine(Printable.Line($"Patches: {patches.Text}"));
        ApprovalsCommand.WriteOpen(status.Approvals);
        WriteBackups(status);
        foreach (var volume in status.KeptVolumes)
            Console.WriteLine(Printable.Line($"{volume}"));
        if (status.PendingReboots is { Answered: > 0 } reboots)
            Console.WriteLine(Reboots(reboots, status));
        if (status.DisruptionLock is { } holding)
            Console.WriteLine(Lock(holding, status));
        if (status.Runs.Count == 0 && status.Upgrade?.Run is null)
            Console.WriteLine("No run is active.");
    }

    private static void WriteAttention(ClusterStatus status)
    {
        // Backups, certificates and the like have lines of their own.
        var described = CareConditions.Of(status)
            .Select(condition => condition.Key)
            .Except(["snapshots", "api-address"]);
        var due = status.Conditions.Where(condition => condition.IsDue).ExceptBy(described, condition => condition.Key);
        foreach (var condition in status.Conditions.Where(condition => condition.IsFinding).Concat(due))
            Console.WriteLine(Printable.Line($"Attention: {Hints.Show(condition.Hinted)}"));
        if (CareConditions.OfApply(status) is { } apply)
            Console.WriteLine($"Attention: {Hints.Show(apply.Hinted)}");
        foreach (var machine in status.UnknownMachines)
            Console.WriteLine($"Attention: {machine}");
        foreach (var gap in PathTexts.Gaps(status))
            Console.WriteLine(Printable.Line(gap));
    }

    private static bool HasFinding(EtcdView etcd, ClusterStatus status) =>
        status.Findings.Any(finding => finding.Key.StartsWith($"etcd/{etcd.Id}/", StringComparison.Ordinal));

    private static void WriteChoices(ClusterStatus status)
    {
        if (status.IngressAddress is { } address)
            Console.WriteLine($"Ingress: {address}, ports 80 and 443.");
        if (status.PinnedOperatingSystem is { } version)
            Console.WriteLine($"Flatcar: pinned to {version}.");
        if (status.IsProtected)
            Console.WriteLine("Protection: a teardown is refused.");
    }

    private static string Heading(ClusterStatus status)
    {
        var cloud = CloudName.Suffix(status.IsRehearsal ? CloudChoice.Rehearsal : status.Cloud);
        var address = status switch
        {
            { ElasticIp: { } elasticIp } => $"at {elasticIp}",
            { IsApiDirect: true } => "at each master",
            _ => "has no address yet",
        };
        var silence = status.ApiServer is null ? ", no API server answers" : "";
        return $"Cluster '{status.Cluster}'{cloud} is {status.Verdict}: Kubernetes {status.Version}, API {address}{silence}";
    }

    private static string[] Row(ClusterNode node, ClusterStatus status)
    {
        var isPending = status.PendingReboots?.Nodes.Contains(node.Name) == true;
        var state = isPending ? $"{node.State}, reboot pending" : node.State;
        return [node.Name, node.Role, node.Address ?? "", node.Kubernetes, state, node.OperatingSystem];
    }

    private static void WriteBackups(ClusterStatus status)
    {
        var backup = status.Backup;
        var advice = backup.Last is null || backup.IsLate ? $" Take one with: {Hints.Line("backup", status.Cluster)}" : "";
        Console.WriteLine($"Backups: {backup.Describe()}.{advice}");
        if (backup.DescribeCopyFailure() is { } failure)
            Console.WriteLine($"Attention: {failure}");
        if (backup.Last is not null)
            Console.WriteLine(backup.Drills.DescribeProof(status.Cluster));
        if (backup.Drills.DescribeFailure() is { } drill)
            Console.WriteLine($"Attention: {drill}");
    }

    private static string Reboots(PendingReboots reboots, ClusterStatus status)
    {
        var silent = status.Nodes.Count - reboots.Answered;
        var unknown = silent > 0 ? $" {Plural.Of(silent, "node")} could not be asked." : "";
        if (reboots.Nodes.Count == 0)
            return $"Pending reboots: none.{unknown}";

        var roles = status.Nodes.Where(node => reboots.Nodes.Contains(node.Name)).Select(node => node.Role).ToHashSet();
        var windows = status.Maintenance.Where(window => roles.Contains(window.Role)).Select(Window);
        return $"Pending reboots: {Plural.Of(reboots.Nodes.Count, "node")}.{unknown} {string.Join(' ', windows)} "
            + $"Reboot now with: {Hints.Line("maintenance", status.Cluster, "--now")}";
    }

    private static string Window(MaintenanceView window) => window.IsOpen
        ? $"The {window.Role}s' window is open."
        : $"The {window.Role}s' window opens at {window.Opens.UtcDateTime:yyyy-MM-dd HH:mm} UTC.";

    private static string Lock(LockHolding holding, ClusterStatus status)
    {
        var held = $"Disruption lock: held by run {holding.Owner} for {holding.Purpose}.";
        var run = holding.Owner.Split('/')[0];
        if (status.Runs.Any(active => active.MayUse(holding)))
            return held;

        return $"{held} To release it, use {Hints.Code("maintenance", status.Cluster, "--unlock", run)}.";
    }

    private static void WriteRuns(ClusterStatus status)
    {
        foreach (var run in status.Runs)
            Console.WriteLine(Describe(run));
    }
}
