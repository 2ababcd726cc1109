using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Hooks;

internal sealed class HookStarter(IServiceProvider services, IWorkflowInstances instances) : IHookRuns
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

    public async Task<OperationStart> StartAsync(OwedHook owed, CancellationToken token)
    {
        var (hook, phase, key) = owed.Call!;
        var request = await new HookRequests(services, token).PrepareAsync(owed, hook, phase);
        await UsersWorkflows.CheckNamesAsync(services, request, owed.Cluster, token, mayBeUnknown: phase == HookPhase.After);
        request.Input[MarkKey] = new Dictionary<string, object?> { ["run"] = owed.Run };
        request.Input[UsersRuns.UnattendedKey] = true;
        request = request with { IdempotencyKey = key, Starter = await Get<UsersRuns>().StarterOfAsync(owed.Run, token) };
        try
        {
            var what = $"Start '{hook.WorkflowOf(phase)}' {HookEvent.Moment(phase, owed.Reason)} of '{owed.Node}'";
            var asker = new Requester.Automation($"hook {hook.Name}@{owed.Cluster}", what);
            var started = await Get<RunStarting>().StartAsync(asker, new RunRequest(request), token);
            return new(started.Run);
        }
        catch (AlreadyRunningException busy)
        {
            return new(null, busy.Message);
        }
    }

    public async Task DetachAsync(OwedHook owed, string phase, CancellationToken token)
    {
        var request = new StartRequest(RunDetachedHooks.Workflow)
        {
            DefinitionVersionId = await ShippedVersionAsync(token),
            Input = { ["Cluster"] = owed.Cluster, ["Turn"] = owed.Turn, ["Phase"] = phase },
            CorrelationId = owed.Cluster,
            Name = $"hooks {phase} {owed.Node}",
            IdempotencyKey = KeyOf(owed, phase),
        };
        await Get<RunStarting>().StartOwedAsync(request, token);
    }

    public async Task<bool> IsWorkingAsync(OwedHook owed, string phase, CancellationToken token)
    {
        var found = await instances.ListAsync(new() { IdempotencyKey = KeyOf(owed, phase) }, token);
        return found.Items is [{ FinishedAt: null, IncidentCount: 0 }];
    }

    public async Task<bool> IsInHookAsync(string instance, CancellationToken token)
    {
        var line = await Get<UsersRuns>().WithAncestorsAsync(instance, token);
        return line.Exists(run => run.Input.GetValueOrDefault(MarkKey) is IDictionary<string, object?>);
    }

    private static string KeyOf(OwedHook owed, string phase) => $"hooks {phase} {owed.Turn}";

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
