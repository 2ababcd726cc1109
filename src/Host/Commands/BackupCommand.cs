using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Undeletion;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class BackupCommand
{
    private static readonly Option<bool> List =
        CommonOptions.Of<bool>("--list", null, "List the backups, newest first, instead of taking one.");
    private static readonly Option<string?> Fetch = new("--fetch")
    {
        Description = "Download a backup and the cluster's newest state from a bucket (default: the bucket in the spec). "
            + "A new host needs the key ring, the bucket's key, and its URL, such as https://sos-ch-gva-2.exo.io/my-backups. "
            + "Without a bucket, or with 'cluster', read the encryption key, version and machines from the running cluster.",
        HelpName = "URL",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Diff = new("--diff")
    {
        Description = "List the objects that were created, changed or deleted since a backup (default: the one that restore would use).",
        HelpName = "ID",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Out = CommonOptions.Of<string?>("--out", "FILE",
        "Take a backup, and write it with all keys of the cluster to a new tar file, or with '-' to a pipe. "
            + "With --backup, write that backup instead of a new one. Needs an admin.");

    private static readonly Option<string> Backup = InputOption.Option<string>(DrillOperation.Backup);

    public static OtherUse Use() => new(Operation.Of<BackupOperation>(), [List, Fetch, Diff, Out, Backup], TryRun)
    {
        Validate = result =>
        {
            if (result.GetResult(Diff) is not null && (result.GetValue(List) || result.GetResult(Fetch) is not null))
                result.AddError("--diff does not go with --list or --fetch; name one.");
            var writes = result.GetResult(Out) is not null;
            if (writes && (result.GetValue(List) || result.GetResult(Fetch) is not null || result.GetResult(Diff) is not null))
                result.AddError("--out does not go with --list, --fetch or --diff; name one.");
            var verifies = result.GetValue<bool>(Operation.Of<DrillOperation>().Switch);
            if (result.GetResult(Backup) is { Implicit: false } && result.GetResult(Fetch) is null && !verifies && !writes)
                result.AddError("--backup belongs to --fetch or --verify, or to --out: it names the backup to use.");
        },
    };

    private static Task<int>? TryRun(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(Out) is { } file)
        {
            var stored = parsed.GetResult(Backup) is { Implicit: false } ? parsed.GetValue(Backup) : null;
            return BackupOutCommand.RunAsync(parsed, file, stored, cancellationToken);
        }

        if (parsed.GetResult(Fetch) is not null)
            return FetchAsync(parsed, parsed.GetValue(Fetch) ?? "", cancellationToken);
        if (parsed.GetResult(Diff) is not null)
            return DiffAsync(parsed, parsed.GetValue(Diff) is { Length: > 0 } id ? id : EtcdBackups.Latest, cancellationToken);
        return parsed.GetValue(List) ? ListAsync(parsed, cancellationToken) : null;
    }

    private static async Task<int> FetchAsync(ParseResult parsed, string url, CancellationToken cancellationToken)
    {
        var fetched = await RequestAsync(parsed, url, cancellationToken);
        if (fetched.Cancelled.Count > 0)
            await AwaitEndsAsync(parsed, fetched.Cancelled, cancellationToken);

        var result = Describe(fetched, parsed.GetValue(CommonOptions.Cluster)!);
        var lines = fetched.Restored.Select(item => $"Restored {item}.").Concat(fetched.Notes).Concat(result.Split('\n'));
        parsed.Print([fetched], () => lines.Select(Printable.Line).ToList().ForEach(Console.WriteLine));
        return ExitCodes.Success;
    }

    private static async Task<FetchedBackup> RequestAsync(ParseResult parsed, string url, CancellationToken token)
    {
        var cloud = url is "" or RecordsFetch.OnlyCluster ? CloudNeed.Always : CloudNeed.IfThere;
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, cloud, token);
        host.Patience = TimeSpan.FromHours(1);
        var request = new FetchRequest(url, parsed.GetValue(Backup));
        return await host.PostAsync<FetchedBackup>(parsed.ClusterPath("/backups/fetch"), request, token);
    }

    /// <summary>The host of the fetch executes nothing, not even a cancel.</summary>
    private static async Task AwaitEndsAsync(ParseResult parsed, IReadOnlyList<string> runs, CancellationToken token)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, token);
        host.Begin();
        foreach (var run in runs)
        {
            while (!(await host.GetAsync<RunDetail>($"api/runs/{run}", token)).Run.IsOver)
                await Task.Delay(TimeSpan.FromMilliseconds(200), Surroundings.Current.Clock, token);
        }
    }

    private static string Describe(FetchedBackup fetched, string cluster)
    {
        var records = fetched switch
        {
            { IsNew: true } => $"The state and keys of cluster '{cluster}' are here.",
            { IsUpdated: true } => $"The state and keys of cluster '{cluster}' are up to date now.",
            _ => $"No newer state of cluster '{cluster}' was found.",
        };
        if (fetched.Backup.Length == 0)
            return $"{records} Next: {Hints.Line("status", cluster)}";

        return $"""
            {records} Next: {Hints.Line("status", cluster)}
            Backup {fetched.Backup} is here. If the cluster is lost: {Hints.Line("restore", cluster, "--backup", fetched.Backup)}
            """;
    }

    private static async Task<int> DiffAsync(ParseResult parsed, string id, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        host.Patience = TimeSpan.FromHours(1);
        var path = parsed.ClusterPath($"/backups/{Uri.EscapeDataString(id)}/diff");
        var differences = await host.GetAsync<IReadOnlyList<ObjectDifference>>(path, cancellationToken);
        parsed.Print(differences, () => Write(differences));
        return ExitCodes.Success;
    }

    private static void Write(IReadOnlyList<ObjectDifference> differences)
    {
        if (differences is not [var first, ..])
        {
            Console.WriteLine("No object was created, changed or deleted since the backup.");
            return;
        }

        Console.WriteLine($"Since backup {first.Backup}:");
        var rows = differences.Select(one => new[] { one.Change, one.Namespace, one.Object, string.Join(", ", one.Fields) });
        Output.PrintTable(["CHANGE", "NAMESPACE", "OBJECT", "FIELDS"], rows);
    }

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var name = parsed.GetValue(CommonOptions.Cluster)!;
        await using var host =
            await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.IfThere, cancellationToken);
        var backups = await host.GetAsync<IReadOnlyList<EtcdBackup>>(parsed.ClusterPath("/backups"), cancellationToken);
        parsed.Print(backups, () => Write(name, backups));
        return ExitCodes.Success;
    }

    private static void Write(string cluster, IReadOnlyList<EtcdBackup> backups)
    {
        if (backups.Count == 0)
        {
            Console.WriteLine($"Cluster '{cluster}' has no backup yet; {Hints.Code("backup", cluster)} takes one.");
            return;
        }

        string[] header = ["BACKUP", "TAKEN", "KUBERNETES", "KEYS", "BYTES", "REASON", "VOLUMES"];
        var columns = backups.Any(backup => backup.Volumes is not null) ? .. : ..^1;
        Output.PrintTable(header[columns], backups.Select(backup => RowOf(backup)[columns]));
        var warnings = backups.SelectMany(backup => backup.Warnings);
        foreach (var gap in backups.SelectMany(SavedVolume.GapsOf).Union(warnings))
            Console.WriteLine(Printable.Line(gap));
    }

    private static string[] RowOf(EtcdBackup backup) =>
    [
        backup.Id,
        $"{backup.TakenAt:yyyy-MM-dd HH:mm:ss}",
        backup.Version,
        $"{backup.Snapshots.Sum(snapshot => snapshot.Keys)}",
        $"{backup.Snapshots.Sum(snapshot => snapshot.Size)}",
        backup.Reason ?? (backup.IsBeforeRestore ? "before a restore" : ""),
        SavedVolume.CountOf(backup),
    ];
}
