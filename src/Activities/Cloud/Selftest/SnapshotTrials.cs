using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>
/// One look at the trial volumes, from which the next change follows. They are named as the driver names the
/// cluster's volumes, so the teardown deletes any that are left. A snapshot has the name of its volume.
/// </summary>
internal sealed class SnapshotTrials(
    SelftestScope test, ClusterScope scope, List<Volume> volumes, List<VolumeSnapshot> snapshots)
{
    private const int Count = 16;
    private static readonly StepProperty<int> AtOnceProperty = new("AtOnce");

    private BlockStorageApi Api => scope.Cloud.BlockStorage;

    private CancellationToken Token => scope.CancellationToken;

    public static async Task<SnapshotTrials> ReadAsync(SelftestScope test, ClusterScope scope)
    {
        var volumes = await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken);
        var snapshots = await scope.Cloud.BlockStorage.ListSnapshotsAsync(scope.CancellationToken);
        return new(
            test,
            scope,
            [.. volumes.Where(one => IsOurs(one.Name))],
            [.. snapshots.Where(one => IsOurs(one.Name) && one.State is not ("partially-destroyed" or "destroyed"))]);

        bool IsOurs(string name) => name.StartsWith(PrefixOf(scope), StringComparison.Ordinal);
    }

    public async Task<Progress> NextAsync()
    {
        if (volumes.Exists(IsBusy) || snapshots.Exists(one => one.State is "creating" or "promoting" or "destroying"))
            return CloudOrders.Wait("The trial volumes are changing");

        if (!test.HasAsked(OpenQuestion.ManySnapshots))
            return await TryAsync(OpenQuestion.ManySnapshots, TakeManyAsync);
        if (!test.HasAsked(OpenQuestion.SnapshotFields))
            return await ReadFieldsAsync();
        if (!test.HasAsked(OpenQuestion.UsedSnapshot))
            return await TryAsync(OpenQuestion.UsedSnapshot, DeleteUsedSnapshotAsync);
        if (!test.HasAsked(OpenQuestion.VolumeFirst))
            return await TryAsync(OpenQuestion.VolumeFirst, DeleteVolumeFirstAsync);

        return snapshots.Count > 0 ? await DeleteAsync(snapshots) : await DeleteAsync(volumes);
    }

    private static bool IsBusy(Volume volume) =>
        volume.State is VolumeState.Creating or VolumeState.Snapshotting or VolumeState.Deleting;

    private static string PrefixOf(ClusterScope scope) => $"{scope.Cluster}-5e1f7e57-0000-4000-8000-";

    private string NameOf(int number) => $"{PrefixOf(scope)}{number:d12}";

    /// <summary>A refusal is an answer too.</summary>
    private async Task<Progress> TryAsync(OpenQuestion question, Func<Task<Progress>> trial)
    {
        try
        {
            return await trial();
        }
        catch (ExoscaleException refusal) when (!Transience.IsTransient(refusal))
        {
            return await AnswerAsync(question, Answer.Settled($"Refused: {refusal.Message}"));
        }
    }

    private async Task<Progress> AnswerAsync(OpenQuestion question, Answer answer)
    {
        await test.AnswerAsync(question, answer);
        return await NextAsync();
    }

    private async Task<Progress> TakeManyAsync()
    {
        var count = await CountAsync();
        var missing = Enumerable.Range(1, count).Select(NameOf).Except(volumes.Select(one => one.Name)).ToList();
        if (missing.Count > 0)
            return await CreateAsync(missing, source: null);

        var unsaved = volumes.ExceptBy(snapshots.Select(one => one.Name), one => one.Name).ToList();
        var atOnce = scope.Context.Get(AtOnceProperty);
        if (unsaved.Count == 0)
            return await AnswerAsync(OpenQuestion.ManySnapshots, Judge(atOnce));

        var step = await CloudOrders.ChangeAllAsync(
            scope,
            unsaved,
            volume => Api.CreateSnapshotAsync(volume.Id, volume.Name, Token),
            volume => Change.Of(Verbs.Create, ResourceKinds.VolumeSnapshot, volume.Name));
        scope.Context.Set(AtOnceProperty, Math.Max(atOnce, step.Orders.Count));
        return step;
    }

    /// <summary>It leaves room for the volume that a snapshot will fill.</summary>
    private async Task<int> CountAsync()
    {
        var quotas = await scope.Cloud.Quotas.ListAsync(Token);
        var free = quotas.FirstOrDefault(quota => quota.Resource == "block-storage-volume")?.Free ?? long.MaxValue;
        return (int)Math.Clamp(Math.Min(free, Count + 1) + volumes.Count - 1, 0, Count);
    }

    private Answer Judge(int atOnce)
    {
        if (volumes.Count < Count)
            return Answer.Open($"The quota had room for only {volumes.Count} volumes.");

        return atOnce == Count
            ? Answer.Settled("Yes.")
            : Answer.Settled($"All were taken, but only {atOnce} orders in a row were seen to succeed.");
    }

    /// <summary>It also notes whether the next two trials have the snapshots that they will delete.</summary>
    private async Task<Progress> ReadFieldsAsync()
    {
        var lacking = Answer.Open("Its snapshot could not be taken.");
        if (SnapshotOf(1) is null)
            await test.AnswerAsync(OpenQuestion.UsedSnapshot, lacking);
        if (SnapshotOf(2) is null)
            await test.AnswerAsync(OpenQuestion.VolumeFirst, lacking);
        if (snapshots is not [var first, ..])
            return await AnswerAsync(OpenQuestion.SnapshotFields, lacking);

        var state = first.State ?? "missing";
        var size = first.VolumeSize == 0 ? "missing or 0" : $"{first.VolumeSize}";
        var text = $"For a volume of 1 GiB, 'state' is {state}, and 'volume-size' is {size}.";
        return await AnswerAsync(OpenQuestion.SnapshotFields, Answer.Settled(text));
    }

    private async Task<Progress> DeleteUsedSnapshotAsync()
    {
        if (SnapshotOf(1) is not { } snapshot)
            return await AnswerAsync(OpenQuestion.UsedSnapshot, Answer.Settled("Yes."));

        var copy = NameOf(Count + 1);
        if (!volumes.Exists(one => one.Name == copy))
            return await CreateAsync([copy], snapshot.Id);

        return await DeleteAsync([snapshot]);
    }

    private async Task<Progress> DeleteVolumeFirstAsync()
    {
        if (volumes.Find(one => one.Name == NameOf(2)) is { } volume)
            return await DeleteAsync([volume]);

        var text = SnapshotOf(2) is null ? "Yes, and the snapshot goes with it." : "Yes, and the snapshot stays.";
        return await AnswerAsync(OpenQuestion.VolumeFirst, Answer.Settled(text));
    }

    private VolumeSnapshot? SnapshotOf(int number) => snapshots.Find(one => one.Name == NameOf(number));

    private Task<Progress> CreateAsync(List<string> names, Guid? source) => CloudOrders.ChangeAllAsync(
        scope,
        names,
        name => source is { } id ? Api.CreateFromSnapshotAsync(name, id, Token) : Api.CreateAsync(name, 1, null, Token),
        name => Change.Of(Verbs.Create, ResourceKinds.Volume, name));

    private Task<Progress> DeleteAsync(List<Volume> doomed) => CloudOrders.ChangeAllAsync(
        scope,
        doomed,
        volume => Api.DeleteAsync(volume.Id, Token),
        volume => Change.Of(Verbs.Delete, ResourceKinds.Volume, volume.Name));

    private Task<Progress> DeleteAsync(List<VolumeSnapshot> doomed) => CloudOrders.ChangeAllAsync(
        scope,
        doomed,
        snapshot => Api.DeleteSnapshotAsync(snapshot.Id, Token),
        snapshot => Change.Of(Verbs.Delete, ResourceKinds.VolumeSnapshot, snapshot.Name));
}
