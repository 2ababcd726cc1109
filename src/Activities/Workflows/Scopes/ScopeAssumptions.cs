using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>What a plan assumes of its earlier steps, whose changes the cluster does not show. In a run, nothing is assumed.</summary>
internal static class ScopeAssumptions
{
    extension(ClusterScope scope)
    {
        /// <summary>The spec from which the plan starts. Null for a new cluster, too.</summary>
        public ClusterSpec? SpecBeforePlan => scope.Preview?.Stored;

        public Footprint? PlannedFootprint => scope.Preview?.Footprint;

        public IReadOnlyCollection<Change> PlannedChanges => scope.Preview?.Changes ?? [];

        /// <summary>The resources that the run would create.</summary>
        public IEnumerable<LedgerEntry> AssumedResources => scope.Preview?.Assumed ?? [];

        /// <summary>The nodes whose machines the run would create, with its surge nodes.</summary>
        public IEnumerable<string> AssumedNodes => scope.Preview?.AllNodes.Where(scope.IsAssumed) ?? [];

        /// <summary>The existing machines that the run would delete.</summary>
        public IReadOnlyCollection<LedgerEntry> DeletedMachines => scope.Preview?.Deleted ?? [];

        /// <summary>An operation's plan shows its end, even if it has not reached a node. That of a user's workflow does not.</summary>
        public bool AssumesSuccess => scope.Preview is { IsOfUsersWorkflow: false };

        public bool HasObstacles => scope.Preview is { Obstacles.IsEmpty: false };

        /// <summary>The nodes and services that have not answered the plan.</summary>
        public ICollection<string> Unreached => scope.Preview?.Unreached.Keys ?? [];

        /// <summary>What steps of a higher floor assume. Each plan has one of each type.</summary>
        public T? Assumed<T>() where T : class, new() => scope.Preview?.Part<T>();

        /// <summary>True for a machine that the run would create.</summary>
        public bool IsAssumed(string node) => scope.IsAssumed(ResourceKinds.Instance, node);

        public bool IsAssumed(string kind, string name) => scope.Preview?.IsNew(kind, name) == true;

        /// <summary>Also if the run deletes that machine again.</summary>
        public bool GetsNewMachine(string node) => scope.Preview?.GetsNewMachine(node) == true;

        public LedgerEntry? FindDeleted(string node) => scope.Preview?.FindDeleted(node);

        /// <summary>For a step whose preview leaves no trace that a check could read.</summary>
        public bool HasPassed<TStep>() => scope.Preview?.Visited.ContainsKey(typeof(TStep)) == true;

        public bool HasDescribed(string effect) => scope.Preview?.Effects.Contains(effect) == true;

        /// <summary>The node's files cannot be read until the run has started or adopted its machine.</summary>
        public void Close(string node, string reason) => scope.Preview?.Closed.TryAdd(node, reason);

        public bool IsClosed(string node) => scope.Preview?.Closed.ContainsKey(node) == true;

        public void NoteSilence(string node, string reason) => scope.Preview?.NoteSilence(node, reason);

        /// <summary>True if no master has data yet, so that etcd and the API would be empty.</summary>
        public async Task<bool> StartsEmptyAsync() =>
            scope.Preview is not null
            && (await scope.NodesAsync()).All(row => !row.WasConfigured() || scope.Plan.Masters.All(master => master.Name != row.Name));
    }
}
