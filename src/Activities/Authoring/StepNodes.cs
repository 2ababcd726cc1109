using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Authoring;

/// <summary>The nodes of the cluster, for your own activity.</summary>
public static class StepNodes
{
    extension(ClusterScope scope)
    {
        /// <summary>The masters, and then the workers. They come from Masterplan's records, so a node that is down is listed too.</summary>
        public async Task<IReadOnlyList<NodeInfo>> ListNodesAsync()
        {
            var machines = (await scope.HeldAsync()).Where(entry => entry.Kind == ResourceKinds.Instance).ToLookup(entry => entry.Name);
            return [.. scope.Plan.AllNodes.Select(node => Describe(node, machines[node.Name].FirstOrDefault()))];
        }

        /// <summary>Takes demo-worker-1 or worker-1. It fails if the cluster has no such node.</summary>
        public async Task<NodeInfo> GetNodeAsync(string node)
        {
            var planned = scope.NodeNamed(node);
            return Describe(planned, await scope.FindInstanceAsync(planned.Name));
        }

        /// <summary>Runs a program as root, without a shell, for at most a minute. A plan runs only programs that cannot write.</summary>
        public async Task<CommandResult> RunCommandAsync(string node, string program, params IEnumerable<string> arguments)
        {
            var (name, command) = (scope.NodeNamed(node).Name, new NodeCommand([program, .. arguments]));
            if (scope.Preview is not null && (!OnlyReads([.. command.Argv]) || scope.IsAssumed(name)))
                throw new ChangeInPlanException($"`{program}` on '{name}'");

            await using var machine = await scope.Until(scope.CancellationToken).OpenAsync(name);
            var result = await machine.RunAsync(command, scope.CancellationToken);
            return new(result.ExitCode, result.Output, result.Error) { Subject = $"`{program}` on '{name}'" };
        }
    }

    private static NodeInfo Describe(PlannedNode node, LedgerEntry? machine) =>
        new(node.Name, ClusterPlan.Word(node.Role), node.PoolName, machine?.Address, machine?.PrivateAddress, machine?.ResourceId);

    private static bool OnlyReads(string[] command) => command
        is ["cat" or "df" or "du" or "free" or "grep" or "head" or "ls" or "nproc" or "readlink" or "sha256sum", ..]
        or ["stat" or "tail" or "test" or "uname" or "uptime" or "wc", ..]
        or ["systemctl", "is-active" or "is-enabled" or "is-failed" or "show" or "status", ..];
}

/// <summary>A node of the cluster. In a plan, a machine that the run would launch has made-up addresses.</summary>
/// <param name="Name">Such as demo-worker-1.</param>
/// <param name="Role">Either master or worker.</param>
/// <param name="Pool">The name of its pool.</param>
/// <param name="Address">Its public IPv4 address. Null if it has none.</param>
/// <param name="PrivateAddress">Its address in the private network. Null if it has none.</param>
/// <param name="InstanceId">The ID of its machine at Exoscale. Null before the launch.</param>
public sealed record NodeInfo(string Name, string Role, string? Pool, string? Address, string? PrivateAddress, string? InstanceId);

/// <summary>How a program on a node has ended.</summary>
public sealed record CommandResult(int ExitCode, string Output, string Error)
{
    internal string Subject { get; init; } = "The command";

    /// <summary>Fails the step unless the exit code is 0.</summary>
    public CommandResult EnsureSuccess() => ExitCode == 0
        ? this
        : throw new NodeException($"{Subject} ended with exit code {ExitCode}: {ErrorOrOutput}", isTransient: false);

    private string ErrorOrOutput => string.Concat((Error.Length > 0 ? Error : Output).Trim().TakeLast(1000));
}
