using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Setup;

[assembly: Operation(typeof(DrillOperation))]

namespace Masterplan.Operations.Clusters.Backups;

internal sealed class DrillOperation : ReportingOperation
{
    public static OperationInput Backup { get; } = RestoreOperation.Backup with { IsRequired = false };

    public override string Id => WorkflowIds.Drill;

    public override string Command => "backup";

    public override string Switch => "--verify";

    public override string Summary =>
        "Restore a backup into a throw-away etcd and API server, and read every object.";

    public override string Label => "Verify a backup";

    public override string Page => "drill";

    public override int Rank => 82;

    public override IReadOnlyList<OperationInput> Inputs => [Backup];

    public override bool ServesAll => true;

    public override IReadOnlyList<string> Effects =>
    [
        "A master restores the backup into a throw-away etcd and API server, which read every object. "
            + "The cluster is not changed.",
    ];

    protected override DrillKind Kind => DrillKind.Drill;

    public override async Task CheckAsync(OperationScope scope)
    {
        await scope.KnownAsync();
        var id = scope.Input.Text(Backup) is { Length: > 0 } named ? named : EtcdBackups.Latest;
        await scope.Get<EtcdBackups>().FindAsync(scope.Cluster, id, scope.CancellationToken);
    }

    public override Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope) =>
        Of<RestoreOperation>().FieldsAsync(scope);

    protected override string Heading(DrillReport report)
    {
        var backup = report.Backup is null ? "The backup" : $"Backup {report.Backup}";
        if (report.Bucket is not null)
            backup += $" from bucket '{report.Bucket}'";
        if (!report.HasPassed)
            return $"{backup} failed its restore test:";

        var objects = Plural.Of(report.Objects, "object");
        var keys = Plural.Of(report.Keys, "key");
        return $"{backup} is proven: the API server {report.Versions[0]} read {objects} of {keys} in etcd. "
            + $"The restore test took {report.Seconds:0.0} s.";
    }
}

/// <summary>An operation that changes nothing, and whose run fails if its report has a problem.</summary>
internal abstract class ReportingOperation : Operation
{
    public override Footprint Footprint => Footprint.Harmless;

    public override bool IsCheck => true;

    protected abstract DrillKind Kind { get; }

    /// <summary>Null unless the cluster's last report is of this run.</summary>
    public async Task<DrillReport?> ReportAsync(
        DrillReports reports, string cluster, string run, CancellationToken cancellationToken)
    {
        var report = await reports.FindAsync(cluster, Kind, cancellationToken);
        return report?.Run == run ? report : null;
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [new(MissedAsync)];

    private async Task<string?> MissedAsync(OperationScope scope)
    {
        var report = await ReportAsync(scope.Get<DrillReports>(), scope.Cluster, scope.Run, scope.CancellationToken);
        if (report is { HasPassed: true })
            return null;
        if (report?.Problems() is not { Count: > 0 } problems)
            return "no API server has read the cluster's data";

        var count = Plural.Of(problems.Count, "problem");
        var sentences = string.Join(' ', problems.Select(Sentence)).TrimEnd('.');
        return $"it found {count}: {sentences}";
    }

    public override string? ClosingText(RunSummary summary)
    {
        if (summary is not { Status: "succeeded" or "failed", Report: { } report })
            return null;
        if (!report.HasPassed && report.Problems().Count == 0)
            return null;

        var problems = report.Problems().Select(problem => $"- {Printable.Line(problem)}");
        return string.Join('\n', problems.Prepend(Heading(report)));
    }

    public string Verdict(DrillReport report) => Heading(report);

    protected abstract string Heading(DrillReport report);

    private static string Sentence(string problem) => $"{problem.TrimEnd('.')}.";
}
