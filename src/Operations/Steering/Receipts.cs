using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;

namespace Masterplan.Operations.Steering;

/// <summary>The runs that a request has started or continued. A repetition of the request gets the same receipt.</summary>
internal sealed record Receipt(IReadOnlyList<string> Runs, string? Cluster = null)
{
    /// <summary>An active run had the same input, so the request started none.</summary>
    public bool IsRejoined { get; init; }

    /// <summary>See <see cref="RequestKey.RequestId"/>.</summary>
    public string? RequestId { get; init; }

    [JsonIgnore]
    public bool IsReplay { get; init; }

    [JsonIgnore]
    public string Run => Runs[0];
}

/// <summary>Lets a request with an idempotency key act once. The key is reserved before the act, and gets its receipt after it.</summary>
internal sealed class Receipts(ReservationBook reservations, IWorkflowInstances instances, TimeProvider clock) : IRecordsOfRuns
{
    public const string Kind = "request";

    /// <summary>Older keys last as long as one of their runs is stored.</summary>
    private static readonly TimeSpan ShortestLife = TimeSpan.FromDays(1);

    public bool IsUsed(string? keyName) => keyName is not null && reservations.Find<Entry>(PlaceOf(keyName)) is not null;

    /// <summary>For an act that must not happen twice. If its host has crashed in the middle, a repetition is refused.</summary>
    public Task<Receipt> OnceAsync(Requester requester, Func<Task<Receipt>> act) => OnceAsync(requester, act, isRepeatable: false);

    /// <summary>For an act that looks up the key in its own transaction, so that a repetition may complete it.</summary>
    public Task<Receipt> UntilDoneAsync(Requester requester, Func<Task<Receipt>> act) => OnceAsync(requester, act, isRepeatable: true);

    public async Task DeleteOldAsync(CancellationToken token)
    {
        var entries = await reservations.ListAsync<Entry>("", Kind, token);
        var old = entries.Where(entry => clock.GetUtcNow() - entry.At > ShortestLife);
        foreach (var batch in old.Chunk(100))
        {
            var runs = batch.SelectMany(entry => entry.Receipt?.Runs ?? []).ToList();
            var stored = await StoredAsync(runs, token);
            foreach (var entry in batch.Where(entry => !stored.Overlaps(entry.Receipt?.Runs ?? [])))
            {
                if (entry.Receipt is not null || !await HasRunAsync(entry.Name, token))
                    reservations.Delete(PlaceOf(entry.Name));
            }
        }
    }

    /// <summary>A run's ID addresses its open endpoints, so callers without a login do not learn it.</summary>
    private static ConfigurationException OtherRequest(Receipt? first)
    {
        var isShown = first?.Runs.Count > 0 && Caller.Current is not null;
        var concerning = isShown ? $", which concerned run '{first!.Run}'" : "";
        return new("The request", "", $"Its {RequestKey.Header} came before with another request{concerning}. Send a new key.");
    }

    private async Task<Receipt> OnceAsync(Requester requester, Func<Task<Receipt>> act, bool isRepeatable)
    {
        if (requester.Key is not { } key)
            return await act();

        var ours = new Entry(key.Name, key.Fingerprint, clock.GetUtcNow(), Guid.NewGuid());
        var entry = reservations.Change<Entry>(PlaceOf(key.Name), stored => stored ?? ours);
        if (entry.Fingerprint != key.Fingerprint)
            throw OtherRequest(entry.Receipt);

        var isFirst = entry.Attempt == ours.Attempt;
        if (entry.Receipt is null && !isFirst && !isRepeatable)
            throw Unfinished();

        var receipt = entry.Receipt is null ? await ActAsync(key, entry, isFirst, act) : entry.Receipt with { IsReplay = true };
        if (receipt.IsReplay && requester is Requester.Sender sender)
            sender.MarkReplay();
        return receipt;
    }

    private async Task<Receipt> ActAsync(RequestKey key, Entry entry, bool isFirst, Func<Task<Receipt>> act)
    {
        Receipt receipt;
        try
        {
            receipt = await act() with { RequestId = key.RequestId };
        }
        catch (Exception refusal) when (isFirst && HasChangedNothing(refusal))
        {
            var hasRun = await HasRunAsync(key.Name, CancellationToken.None);
            if (!hasRun && reservations.Find<Entry>(PlaceOf(key.Name))?.Receipt is null)
                reservations.Delete(PlaceOf(key.Name));
            throw;
        }

        // Of two equal requests at the same time, the one that stores its receipt counts as the first.
        var ours = entry with { Attempt = Guid.NewGuid(), Receipt = receipt };
        var stored = reservations.Change<Entry>(PlaceOf(key.Name), other => other?.Receipt is null ? ours : other);
        return stored.Attempt == ours.Attempt ? receipt : stored.Receipt! with { IsReplay = true };
    }

    /// <summary>After these two faults, a write may still have reached the database.</summary>
    private static bool HasChangedNothing(Exception fault) => fault is not (OperationCanceledException or StoreException);

    private static RunStateException Unfinished() => new("", $"The first request with this {RequestKey.Header} has not ended, "
        + "or its server has stopped meanwhile. Check whether it took effect. If it did not, send the request with a new key.");

    /// <summary>A run may have lost its receipt in a crash. Only the entry then shows which request has started the run.</summary>
    private async Task<bool> HasRunAsync(string keyName, CancellationToken token)
    {
        foreach (var key in (string[])[keyName, RequestKey.OfOneAmongMany(keyName, index: 0)])
        {
            var page = await instances.ListAsync(new() { IdempotencyKey = key }, token);
            if (page.Items.Count > 0)
                return true;
        }

        return false;
    }

    private async Task<HashSet<string>> StoredAsync(List<string> runs, CancellationToken token)
    {
        if (runs.Count == 0)
            return [];

        var page = await instances.ListAsync(new() { Ids = runs, Take = runs.Count }, token);
        return [.. page.Items.Select(run => run.Id)];
    }

    /// <summary>It names no cluster, because a teardown deletes the reservations of its cluster.</summary>
    private static ReservationKey PlaceOf(string keyName) => new("", Kind, keyName);

    /// <summary>The attempt shows which of several requests has written the entry.</summary>
    public sealed record Entry(string Name, string Fingerprint, DateTimeOffset At, Guid Attempt)
    {
        public Receipt? Receipt { get; init; }
    }
}
