using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Workflows.Scopes;

// The door of every change.
public sealed partial class ClusterScope
{
    internal Task ChangeAsync(IReadOnlyCollection<Change> changes, Func<Task> make) => ChangeAsync(
        changes,
        async () =>
        {
            await make();
            return true;
        });

    /// <summary>A preview lists the changes, and returns the default value.</summary>
    internal async Task<T> ChangeAsync<T>(
        IReadOnlyCollection<Change> changes, Func<Task<T>> make, Func<T, bool>? isMade = null)
    {
        if (changes.Count > 0)
            HasChanged = true;
        if (Preview is null)
            return await MakeAsync(changes, make, isMade);

        foreach (var change in changes)
            Preview.Changes.Enqueue(change);
        return default!;
    }

    /// <summary>Work with an effect that is no recorded change, such as a download or the note of an inventory. A plan skips it.</summary>
    internal Task SideEffectAsync(Func<Task> make) => ChangeAsync([], make);

    internal Task<T?> SideEffectAsync<T>(Func<Task<T>> make) where T : class => ChangeAsync<T?>([], async () => await make());

    internal void SideEffect(Action make)
    {
        if (Preview is null)
            make();
    }

    /// <summary>Lists a change of the records, and makes it. In a preview, the function must store nothing for good.</summary>
    internal async Task StoreAsync(Change change, Func<Task> store)
    {
        HasChanged = true;
        if (Preview is not null)
        {
            Preview.RecordChanges.Enqueue(change);
            await store();
            return;
        }

        await Service<ChangeLog>().MakeAsync(Run, Cluster, [change], async () =>
        {
            await store();
            return true;
        }, cancellationToken: CancellationToken);

        if (FindService<ILossApprovals>() is { } approvals)
            await approvals.ExpireOutdatedAsync(Cluster, CancellationToken);
    }

    internal Task StoreAsync(Change change, Action store) => StoreAsync(change, () =>
    {
        store();
        return Task.CompletedTask;
    });

    private async Task<T> MakeAsync<T>(IReadOnlyCollection<Change> changes, Func<Task<T>> make, Func<T, bool>? isMade)
    {
        if (changes.Count == 0)
            return await make();

        var watcher = FindService<IChangeWatcher>();
        if (watcher is not null)
            await watcher.BeforeAsync(this, changes);

        if (FindService<IGenerations>() is { } generations)
            await generations.BeforeChangeAsync(this, () => BegunChanges.IncludeAsync(this, changes));
        await Interlock.PassAsync(this, changes);
        var answer = await Service<ChangeLog>().MakeAsync(Run, Cluster, changes, make, isMade, CancellationToken);

        if (watcher is not null)
            await watcher.AfterAsync(this, changes);
        return answer;
    }
}
