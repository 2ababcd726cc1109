using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Simulator;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Somebody changes a node after a drain has read it, and before the drain cordons it.</summary>
[Trait("Length", "long")]
public sealed class CordonRaceTests
{
    [Theory]
    [InlineData("""{"spec": {"unschedulable": true}}""", "Cordon")]
    [InlineData("""{"metadata": {"labels": {"team": "blue"}}}""", "Cordon Uncordon")]
    public async Task A_run_removes_only_the_cordon_that_it_has_set(string patch, string expected)
    {
        var rival = new Rival(JsonNode.Parse(patch)!.AsObject());
        var setup = Simulating.Setup() with { Plant = services => services.AddSingleton<IChangeWatcher>(rival) };

        var outcome = await Task.Run(() => Life.PlayAsync(Script.WithTwoWorkers("own-reboot"), setup));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Told().ShouldContain("own-reboot has succeeded");
        string.Join(' ', rival.Seen).ShouldBe(expected);
    }

    private sealed class Rival(JsonObject patch) : IChangeWatcher
    {
        private string? _node;

        /// <summary>Each change of the node's cordon.</summary>
        public List<string> Seen { get; } = [];

        public async Task BeforeAsync(ClusterScope scope, IReadOnlyCollection<Change> changes)
        {
            if (_node is not null || changes.FirstOrDefault(change => change.Data.Verb == Verbs.Cordon) is not { } cordon)
                return;

            _node = cordon.Data.Name;
            await (await scope.AnyApiServerAsync()).PatchAsync($"/api/v1/nodes/{_node}", patch, scope.CancellationToken);
        }

        public async Task AfterAsync(ClusterScope scope, IReadOnlyCollection<Change> changes)
        {
            if (!changes.Any(change => change.Data.Verb is Verbs.Cordon or Verbs.Uncordon && change.Data.Name == _node))
                return;

            var node = await (await scope.AnyApiServerAsync()).NodeAsync(_node!, scope.CancellationToken);
            var state = node!.IsCordoned() ? "Cordon" : "Uncordon";
            if (Seen.LastOrDefault() != state)
                Seen.Add(state);
        }
    }
}
