using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;
using Masterplan.Operations.Clusters.Autoscaling;
using Masterplan.Operations.Clusters.Autoscaling.Protocol;
using Masterplan.Runtime.Authoring;
using Instance = Masterplan.Operations.Clusters.Autoscaling.Protocol.Instance;
using State = Masterplan.Operations.Clusters.Autoscaling.Protocol.InstanceStatus.Types.InstanceState;

namespace Masterplan.Server.Autoscaler;

/// <summary>Answers cluster-autoscaler, which repeats a refused request later.</summary>
internal sealed class CloudProviderService(AutoscaledPools pools) : CloudProvider.CloudProviderBase
{
    /// <summary>Upstream's number for errors that no lack of resources has caused.</summary>
    private const int OtherError = 99;

    public override Task<NodeGroupsResponse> NodeGroups(NodeGroupsRequest request, ServerCallContext context) =>
        OfClusterAsync(context, async plan =>
            new NodeGroupsResponse { NodeGroups = { (await pools.ListAsync(plan, context.CancellationToken)).Select(GroupOf) } });

    public override Task<NodeGroupForNodeResponse> NodeGroupForNode(
        NodeGroupForNodeRequest request, ServerCallContext context) => OfClusterAsync(context, async plan =>
    {
        var worker = await pools.FindWorkerAsync(plan, request.Node.ProviderID, context.CancellationToken);
        var found = worker is null ? null
            : (await pools.ListAsync(plan, context.CancellationToken)).FirstOrDefault(pool => pool.Name == worker.PoolName);
        return new NodeGroupForNodeResponse { NodeGroup = found is null ? new() : GroupOf(found) };
    });

    public override Task<NodeGroupTargetSizeResponse> NodeGroupTargetSize(NodeGroupTargetSizeRequest request, ServerCallContext context) =>
        OfPoolAsync(context, request.Id, pool => Task.FromResult(new NodeGroupTargetSizeResponse { TargetSize = pool.Target }));

    public override Task<NodeGroupIncreaseSizeResponse> NodeGroupIncreaseSize(
        NodeGroupIncreaseSizeRequest request, ServerCallContext context) =>
        ChangeAsync<NodeGroupIncreaseSizeResponse>(context, request.Id,
            pool => pools.GrowAsync(pool, request.Delta, context.CancellationToken));

    public override Task<NodeGroupDecreaseTargetSizeResponse> NodeGroupDecreaseTargetSize(
        NodeGroupDecreaseTargetSizeRequest request, ServerCallContext context) =>
        ChangeAsync<NodeGroupDecreaseTargetSizeResponse>(context, request.Id,
            pool => pools.LowerAsync(pool, -request.Delta, context.CancellationToken));

    public override Task<NodeGroupDeleteNodesResponse> NodeGroupDeleteNodes(
        NodeGroupDeleteNodesRequest request, ServerCallContext context) =>
        ChangeAsync<NodeGroupDeleteNodesResponse>(context, request.Id, async pool =>
        {
            var nodes = new List<string>();
            foreach (var id in request.Nodes.Select(node => node.ProviderID))
                nodes.Add((await pools.FindWorkerAsync(pool.Plan, id, context.CancellationToken))?.Name ?? id);
            await pools.RemoveAsync(pool, nodes, context.CancellationToken);
        });

    public override Task<NodeGroupNodesResponse> NodeGroupNodes(
        NodeGroupNodesRequest request, ServerCallContext context) => OfPoolAsync(context, request.Id, async pool =>
    {
        var instances = await pools.InstancesAsync(pool, context.CancellationToken);
        return new NodeGroupNodesResponse
        {
            Instances = { instances.Select(instance => new Instance { Id = instance.ProviderId, Status = StatusOf(instance.State) }) },
        };
    });

    public override Task<NodeGroupTemplateNodeInfoResponse> NodeGroupTemplateNodeInfo(
        NodeGroupTemplateNodeInfoRequest request, ServerCallContext context) =>
        OfPoolAsync(context, request.Id, async pool =>
        {
            var type = await pools.InstanceTypeAsync(pool, context.CancellationToken);
            return new NodeGroupTemplateNodeInfoResponse { NodeBytes = NodeTemplate.Of(pool, type).ToByteString() };
        });

    public override Task<GPULabelResponse> GPULabel(GPULabelRequest request, ServerCallContext context) =>
        Task.FromResult(new GPULabelResponse());

    public override Task<GetAvailableGPUTypesResponse> GetAvailableGPUTypes(
        GetAvailableGPUTypesRequest request, ServerCallContext context) =>
        Task.FromResult(new GetAvailableGPUTypesResponse());

    public override Task<RefreshResponse> Refresh(RefreshRequest request, ServerCallContext context) =>
        Task.FromResult(new RefreshResponse());

    public override Task<CleanupResponse> Cleanup(CleanupRequest request, ServerCallContext context) =>
        Task.FromResult(new CleanupResponse());

    private Task<T> ChangeAsync<T>(ServerCallContext context, string pool, Func<AutoscaledPool, Task> change)
        where T : new() => OfPoolAsync(context, pool, async found =>
        {
            await change(found);
            return new T();
        });

    private Task<T> OfPoolAsync<T>(ServerCallContext context, string pool, Func<AutoscaledPool, Task<T>> answer) =>
        OfClusterAsync(context, async plan => await answer(await pools.FindAsync(plan, pool, context.CancellationToken)));

    /// <summary>The certificate names the only cluster that the caller may ask about.</summary>
    private async Task<T> OfClusterAsync<T>(ServerCallContext context, Func<ClusterPlan, Task<T>> answer)
    {
        var name = context.GetHttpContext().Connection.ClientCertificate!.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        try
        {
            return await answer(await pools.PlanAsync(name[CertificateProfiles.AutoscalerOf("").Length..], context.CancellationToken));
        }
        catch (AlreadyRunningException exception)
        {
            throw new RpcException(new(StatusCode.Unavailable, exception.Message));
        }
        catch (MasterplanException exception)
        {
            throw new RpcException(new(exception.IsTransient ? StatusCode.Unavailable : StatusCode.FailedPrecondition, exception.Message));
        }
    }

    private static NodeGroup GroupOf(AutoscaledPool pool) => new() { Id = pool.Name, MinSize = pool.Limits.Min, MaxSize = pool.Limits.Max };

    private static InstanceStatus StatusOf(InstanceState state) => state switch
    {
        InstanceState.Starting => new() { InstanceState = State.InstanceCreating },
        InstanceState.Destroying or InstanceState.Destroyed or InstanceState.Expunging => new() { InstanceState = State.InstanceDeleting },
        InstanceState.Error => new()
        {
            InstanceState = State.InstanceCreating,
            ErrorInfo = new()
            {
                ErrorCode = "error", ErrorMessage = "Exoscale reports an error of the instance.", InstanceErrorClass = OtherError,
            },
        },
        _ => new() { InstanceState = State.InstanceRunning },
    };
}
