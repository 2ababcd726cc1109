using Masterplan.Activities.Backups;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Undeletion;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Backups;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Setup;

namespace Masterplan.Host.Commands;

internal static class BackupCommand
{
    private static readonly Option<bool> List =
        CommonOptions.Of<bool>("--list", null, "Show the backups that there are, newest first; take none.");
    private static readonly Option<string?> Fetch = CommonOptions.Of<string?>("--fetch", "URL",
        "Fetch a backup from a bucket, such as https://sos-ch-gva-2.exo.io/my-backups; take none. A new machine needs only the bucket's "
            + "key and the key ring.");

    private static readonly Option<string?> Diff = new("--diff")
    {
        Description = "List what was created, changed and deleted since a backup (default: as for restore); take none.",
        HelpName = "ID",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Backup = InputOption.Option<string>(DrillOperation.Backup);

    public static OtherUse Use() => new(Operation.Of<BackupOperation>(), [List, Fetch, Diff, Backup], TryRun)
    {
        Validate = result =>
        {
            if (result.GetResult(Diff) is not null && (result.GetValue(List) || result.GetResult(Fetch) is not null))
                result.AddError("--diff does not go with --list or --fetch; name one.");
            var verifies = result.GetValue<bool>(Operation.Of<DrillOperation>().Switch);
            if (result.GetResult(Backup) is { Implicit: false } && result.GetResult(Fetch) is null && !verifies)
                result.AddError("--backup belongs to --fetch or --verify: it names the backup to fetch or to verify.");
        },
    };

    private static Task<int>? TryRun(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(Fetch) is { } url)
            return FetchAsync(parsed, url, cancellationToken);
        if (parsed.GetResult(Diff) is not null)
            return DiffAsync(parsed, parsed.GetValue(Diff) is { Length: > 0 } id ? id : EtcdBackups.Latest, cancellationToken);
        return parsed.GetValue(List) ? ListAsync(parsed, cancellationToken) : null;
    }

    private static async Task<int> FetchAsync(ParseResult parsed, string url, CancellationToken cancellationToken)
    {
        var cluster = parsed.GetValue(CommonOptions.Cluster)!;
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
        host.Patience = TimeSpan.FromHours(1);
        var (id, isNew) = await host.PostAsync<FetchedBackup>(parsed.ClusterPath("/backups/fetch"),
            new FetchRequest(url, parsed.GetValue(Backup)), cancellationToken);
        var more = !isNew ? ""
            : $", and so are the records and keys of cluster '{cluster}'. First make sure that no other Masterplan works on it";
        parsed.Print(new { backup = id, isNew }, $"Backup {id} is here{more}. Next: masterplan restore {cluster} --backup {id}");
        return ExitCodes.Success;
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
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
        var backups = await host.GetAsync<IReadOnlyList<EtcdBackup>>(parsed.ClusterPath("/backups"), cancellationToken);
        parsed.Print(backups, () => Write(name, backups));
        return ExitCodes.Success;
    }

    private static void Write(string cluster, IReadOnlyList<EtcdBackup> backups)
    {
        if (backups.Count == 0)
        {
            Console.WriteLine($"Cluster '{cluster}' has no backup yet; `masterplan backup {cluster}` takes one.");
            return;
        }

        string[] header = ["BACKUP", "TAKEN", "KUBERNETES", "KEYS", "BYTES", "REASON", "VOLUMES"];
        var columns = backups.Any(backup => backup.Volumes is not null) ? .. : ..^1;
        Output.PrintTable(header[columns], backups.Select(backup => RowOf(backup)[columns]));
        foreach (var gap in backups.SelectMany(SavedVolume.GapsOf))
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
