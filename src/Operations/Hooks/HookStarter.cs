using Masterplan.Activities.Hooks;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Api;

internal sealed class HookStarter(IServiceProvider services, IWorkflowInstances instances, AuditLog audit)
    : IHookRuns
{
    /// <summary>Marks the run of a hook. A person's own input of this name is a string.</summary>
    private const string MarkKey = "StartedAsHook";

    public Task CheckAsync(ClusterSpec spec, Func<HookSpec, bool> isChosen, CancellationToken token) =>
        new HookRequests(services, token).CheckAsync(spec, isChosen);

    public async Task<string?> FindAsync(string key, CancellationToken token)
    {
        var found = await instances.ListAsync(new() { IdempotencyKey = key }, token);
        return found.Items.SingleOrDefault()?.Id;
    }

    public async Task<OperationStart> StartAsync(HookClaim claim, CancellationToken token)
    {
        var (hook, phase, key) = claim.Call!;
        var request = await new HookRequests(services, token).PrepareAsync(claim, hook, phase);
        await OwnStartCheck.PassAsync(services, request.DefinitionVersionId!, claim.Cluster, token, mayBeDeleted: phase == HookPhase.After);
        request.Input[MarkKey] = new Dictionary<string, object?> { ["run"] = claim.Run };
        request.Input[UsersRuns.UnconfirmedKey] = true;
        request = request with { IdempotencyKey = key, Starter = await Get<UsersRuns>().StarterOfAsync(claim.Run, token) };
        try
        {
            var run = await Get<IWorkflowRuntime>().StartAsync(request, token);
            await audit.AddAsync(new()
            {
                At = audit.Now,
                Who = $"hook {hook.Name}@{claim.Cluster}",
                What = $"Start '{hook.WorkflowOf(phase)}' {phase} the turn of '{claim.Node}'",
                Cluster = claim.Cluster,
                Run = run,
                Outcome = "done",
            });
            return new(run);
        }
        catch (AlreadyRunningException busy)
        {
            return new(null, busy.Message);
        }
    }

    public async Task DetachAsync(HookClaim claim, string phase, CancellationToken token)
    {
        var request = new StartRequest(RunDetachedHooks.Workflow)
        {
            DefinitionVersionId = await ShippedVersionAsync(token),
            Input = { ["Cluster"] = claim.Cluster, ["Turn"] = claim.Turn, ["Phase"] = phase },
            CorrelationId = claim.Cluster,
            Name = $"hooks {phase} {claim.Node}",
            IdempotencyKey = KeyOf(claim, phase),
        };
        await Get<IWorkflowRuntime>().StartAsync(request, token);
    }

    public async Task<bool> IsWorkingAsync(HookClaim claim, string phase, CancellationToken token)
    {
        var found = await instances.ListAsync(new() { IdempotencyKey = KeyOf(claim, phase) }, token);
        return found.Items is [{ FinishedAt: null, IncidentCount: 0 }];
    }

    public async Task<bool> IsInHookAsync(string instance, CancellationToken token)
    {
        var line = await Get<UsersRuns>().WithAncestorsAsync(instance, token);
        return line.Exists(run => run.Input.GetValueOrDefault(MarkKey) is IDictionary<string, object?>);
    }

    private static string KeyOf(HookClaim claim, string phase) => $"hooks {phase} {claim.Turn}";

    /// <summary>Neither an edit nor a retraction may lose an owed hook.</summary>
    private async Task<string?> ShippedVersionAsync(CancellationToken token)
    {
        var shipped = Get<Release>().Find(RunDetachedHooks.Workflow)!;
        var versions = await Get<IWorkflowDefinitions>().VersionsAsync(shipped.Id, token);
        return versions.FirstOrDefault(IsShipped)?.Id;

        bool IsShipped(WorkflowDefinition version) =>
            DefinitionContent.Fingerprint(version.Document.ToJsonString()) == shipped.Fingerprint;
    }

    private T Get<T>() where T : notnull => services.GetRequiredService<T>();
}
