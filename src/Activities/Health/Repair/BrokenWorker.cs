using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health.Repair;

/// <summary>What the steps of a repair need to know about their worker.</summary>
internal sealed class BrokenWorker
{
    private readonly ClusterScope _scope;
    private readonly string _name;

    public BrokenWorker(ClusterScope scope, string name)
    {
        if (scope.Plan.Node(name).Role == NodeRole.Master)
        {
            throw new ConfigurationException($"Node '{name}'", "",
                $"This step repairs only workers. For a master, run `masterplan master-replace {scope.Cluster} {name}`.");
        }

        (_scope, _name) = (scope, name);
    }

    /// <summary>Null if it is Ready.</summary>
    public async Task<string?> WhyNotReadyAsync()
    {
        var node = await (await _scope.AnyApiServerAsync()).NodeAsync(_name, _scope.CancellationToken);
        if (node is null)
            return "it has no Node object";
        return node.IsReady() ? null : node.WhyNotReady();
    }

    /// <summary>Null if the instance is gone, or the cloud has given it up.</summary>
    public async Task<Instance?> FindInstanceAsync()
    {
        if (await _scope.FindInstanceAsync(_name) is not { ResourceId: { } id })
            return null;
        var instance = await _scope.Cloud.Instances.FindAsync(Guid.Parse(id), _scope.CancellationToken);
        return instance is { IsLeaving: false, State: not InstanceState.Error } ? instance : null;
    }

    /// <summary>False for the unfinished replacement of a failed repair.</summary>
    public async Task<bool> IsConfiguredAsync() => (await _scope.NodeAsync(_name)).ConfiguredAt is not null;

    /// <summary>Returns why the machine did not do it, or null. A broken machine is no fault of the step.</summary>
    public async Task<string?> TryAsync(Func<INode, Task> act)
    {
        if (await FindInstanceAsync() is not { State: InstanceState.Running })
            return "Its instance is not running.";
        try
        {
            await using var node = await _scope.OpenAsync(_name);
            await act(node);
            return null;
        }
        catch (NodeException exception)
        {
            return exception.Message;
        }
    }
}
