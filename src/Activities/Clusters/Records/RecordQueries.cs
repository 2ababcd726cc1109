using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>The queries of almost every step, compiled once for each kind of database.</summary>
internal sealed class RecordQueries
{
    private static readonly ConditionalWeakTable<IModel, RecordQueries> OfModels = [];

    public Func<ClusterDatabase, string, CancellationToken, Task<ClusterRow?>> Cluster { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string name, CancellationToken _) =>
            database.Clusters.AsNoTracking().FirstOrDefault(row => row.Name == name));

    public Func<ClusterDatabase, string, string, CancellationToken, Task<NodeRow?>> Node { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string cluster, string name, CancellationToken _) =>
            database.Nodes.AsNoTracking().FirstOrDefault(row => row.Cluster == cluster && row.Name == name));

    public Func<ClusterDatabase, string, string, string, CancellationToken, Task<LedgerRow?>> Resource { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string cluster, string kind, string name, CancellationToken _) =>
            database.Ledger.AsNoTracking().FirstOrDefault(row => row.Cluster == cluster && row.Kind == kind && row.Name == name));

    public Func<ClusterDatabase, string, IAsyncEnumerable<LedgerRow>> Resources { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string cluster) =>
            database.Ledger.AsNoTracking().Where(row => row.Cluster == cluster).OrderBy(row => row.Id).AsQueryable());

    public Func<ClusterDatabase, string, IAsyncEnumerable<NodeRow>> Nodes { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string cluster) => database.Nodes.AsNoTracking().Where(row => row.Cluster == cluster));

    public Func<ClusterDatabase, string, IAsyncEnumerable<ArtifactPinRow>> Pins { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string cluster) => database.ArtifactPins.AsNoTracking().Where(row => row.Cluster == cluster));

    public Func<ClusterDatabase, string, IAsyncEnumerable<DocumentRow>> Documents { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string prefix) => database.Documents.AsNoTracking().Where(row => row.Name.StartsWith(prefix)));

    public Func<ClusterDatabase, string, string?> Document { get; } = EF.CompileQuery(
        (ClusterDatabase database, string name) =>
            database.Documents.Where(row => row.Name == name).Select(row => row.Json).FirstOrDefault());

    public Func<ClusterDatabase, string, string, IAsyncEnumerable<ReservationRow>> Reservations { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string cluster, string kind) =>
            database.Claims.AsNoTracking().Where(row => row.Cluster == cluster && row.Kind == kind));

    public Func<ClusterDatabase, string, string, IAsyncEnumerable<string>> ReservationsWithText { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string kind, string text) =>
            database.Claims.Where(row => row.Kind == kind && row.Json.Contains(text)).Select(row => row.Json));

    public Func<ClusterDatabase, string, string, string, string?> Reservation { get; } = EF.CompileQuery(
        (ClusterDatabase database, string cluster, string kind, string subject) => database.Claims
            .Where(row => row.Cluster == cluster && row.Kind == kind && row.Subject == subject).Select(row => row.Json).FirstOrDefault());

    public Func<ClusterDatabase, string, SecretRow?> Secret { get; } = EF.CompileQuery(
        (ClusterDatabase database, string name) => database.Secrets.AsNoTracking().FirstOrDefault(row => row.Name == name));

    public Func<ClusterDatabase, string, IEnumerable<string>> SecretNames { get; } = EF.CompileQuery(
        (ClusterDatabase database, string prefix) => database.Secrets.Where(row => row.Name.StartsWith(prefix)).Select(row => row.Name));

    public Func<ClusterDatabase, string, string?, CancellationToken, Task<int>> Changes { get; } = EF.CompileAsyncQuery(
        (ClusterDatabase database, string run, string? what, CancellationToken _) =>
            database.Changes.Count(row => row.Run == run && (what == null || row.What == what)));

    public static RecordQueries Of(ClusterDatabase database) => OfModels.GetOrCreateValue(database.Model);
}
