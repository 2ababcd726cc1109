using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>The keys of these reservations name no cluster, because a teardown deletes its cluster's reservations.</summary>
internal sealed class HookBook(ReservationBook book)
{
    public Task<IReadOnlyList<OwedHook>> ListAsync(CancellationToken token) =>
        book.ListAsync<OwedHook>("", ReservationKinds.Hooks, token);

    public async Task<List<OwedHook>> HeldByAsync(string instance, CancellationToken token)
    {
        var found = await book.SearchAsync<OwedHook>(ReservationKinds.Hooks, instance, token);
        return found.FindAll(owed => owed.Holder == instance);
    }

    public async Task<List<OwedHook>> OfNodeAsync(string node, CancellationToken token)
    {
        var found = await book.SearchAsync<OwedHook>(ReservationKinds.Hooks, node, token);
        return found.FindAll(owed => owed.Node == node);
    }

    public OwedHook? Find(string turn) => book.Find<OwedHook>(KeyOf(turn));

    public void Add(OwedHook owed) => book.Save(KeyOf(owed.Turn), owed);

    public OwedHook Change(OwedHook owed, Func<OwedHook, OwedHook> change) => book.Change<OwedHook>(
        KeyOf(owed.Turn),
        stored => change(stored ?? throw new NotYetException("The hooks have just ended")));

    public void Delete(OwedHook owed) => book.Delete(KeyOf(owed.Turn));

    private static ReservationKey KeyOf(string turn) => new("", ReservationKinds.Hooks, turn);
}
