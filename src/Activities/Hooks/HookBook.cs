using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Hooks;

/// <summary>The keys of these claims name no cluster, because a teardown deletes its cluster's claims.</summary>
internal sealed class HookBook(ClaimBook claims)
{
    public Task<IReadOnlyList<HookClaim>> ListAsync(CancellationToken token) =>
        claims.ListAsync<HookClaim>("", ClaimKinds.Hooks, token);

    public async Task<List<HookClaim>> HeldByAsync(string instance, CancellationToken token)
    {
        var found = await claims.SearchAsync<HookClaim>(ClaimKinds.Hooks, instance, token);
        return found.FindAll(claim => claim.Holder == instance);
    }

    public async Task<List<HookClaim>> OfNodeAsync(string node, CancellationToken token)
    {
        var found = await claims.SearchAsync<HookClaim>(ClaimKinds.Hooks, node, token);
        return found.FindAll(claim => claim.Node == node);
    }

    public HookClaim? Find(string turn) => claims.Find<HookClaim>(KeyOf(turn));

    public void Add(HookClaim claim) => claims.Save(KeyOf(claim.Turn), claim);

    public HookClaim Change(HookClaim claim, Func<HookClaim, HookClaim> change) => claims.Change<HookClaim>(
        KeyOf(claim.Turn),
        stored => change(stored ?? throw new NotYetException("The hooks have just ended")));

    public void Delete(HookClaim claim) => claims.Delete(KeyOf(claim.Turn));

    private static ClaimKey KeyOf(string turn) => new("", ClaimKinds.Hooks, turn);
}
