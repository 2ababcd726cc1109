using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>Generations rely on these answers. The groups are free, and the teardown deletes any that a crash leaves.</summary>
internal sealed class GroupTrial(ClusterScope scope)
{
    private readonly string _name = $"{scope.Cluster}-trial";
    private readonly CancellationToken _token = scope.CancellationToken;

    public async Task<Answer> AskAsync()
    {
        await scope.AnnounceAsync(ResourceKinds.AntiAffinityGroup, _name);
        await DeleteAllAsync();
        var first = await CreateAsync();
        var listing = await ListAsync() is [] ? "later" : "at once";
        var creation = await TryAsync(CreateAsync);
        await EndOfAsync(first);

        var deleting = await DeleteAsync(first.ReferenceId);
        var deletion = await TryAsync(() => DeleteAsync(first.ReferenceId));
        await EndOfAsync(deleting);
        await DeleteAllAsync();
        await scope.ForgetAsync(ResourceKinds.AntiAffinityGroup, _name);
        return Answer.Settled($"It is listed {listing}. A second creation {creation}. A second deletion {deletion}.");
    }

    private async Task<string> TryAsync(Func<Task<Operation>> order)
    {
        try
        {
            (await EndOfAsync(await order())).EnsureSuccess("Its operation");
            return "succeeds";
        }
        catch (ExoscaleException refusal) when (refusal.Kind is not (ExoscaleErrorKind.Server or ExoscaleErrorKind.Unreachable))
        {
            return $"fails ({refusal.Message.TrimEnd('.')})";
        }
    }

    private async Task<Operation> EndOfAsync(Operation operation)
    {
        while (operation.IsPending)
        {
            await Task.Delay(scope.Tempo.ToReal(TimeSpan.FromSeconds(1)), scope.Clock, _token);
            operation = await scope.Cloud.Operations.GetAsync(operation.Id, _token);
        }

        return operation;
    }

    private async Task DeleteAllAsync()
    {
        foreach (var group in await ListAsync())
            await EndOfAsync(await DeleteAsync(group));
    }

    private async Task<List<Guid>> ListAsync()
    {
        var groups = await scope.Cloud.AntiAffinityGroups.ListAsync(_token);
        return [.. groups.Where(group => group.Name == _name).Select(group => group.Id)];
    }

    private Task<Operation> CreateAsync() =>
        scope.Cloud.AntiAffinityGroups.CreateAsync(_name, Ownership.OfAntiAffinityGroups(scope), _token);

    private Task<Operation> DeleteAsync(Guid group) => scope.Cloud.AntiAffinityGroups.DeleteAsync(group, _token);
}
