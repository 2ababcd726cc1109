using System.Text.Json.Nodes;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Simulation;

/// <summary>The sweep notices each rule that the interlock lacks.</summary>
public sealed partial class PlantedFaultTests
{
    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "quorum")]
    [InlineData("InfraEtcd, KubernetesEtcd", "a replaced master")]
    [InlineData("InfraEtcd", "a rotation")]
    [InlineData("KubernetesEtcd", "an upgrade that restarts etcd")]
    public Task Interlock_that_ignores_a_quorum_is_found(string ignored, string exercise) =>
        ShouldBreakAsync("left 1 of 3", Named(exercise), SweepOf("master-hangs"), Ignoring(Enum.Parse<Stakes>(ignored)));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "api-server")]
    public Task Interlock_that_ignores_API_servers_is_found() =>
        ShouldBreakAsync("as the last one", Named("other settings"), SweepOf("api-servers-stop"), Ignoring(Stakes.ApiServer));

    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "workloads")]
    [InlineData("uncordon", "while it accepted pods")]
    [InlineData("pod-arrives", "whose budget forbids")]
    public Task Interlock_that_ignores_drains_is_found(string change, string how) =>
        ShouldBreakAsync(how, Named("a blocked reboot"), SweepOf(change), Ignoring(Stakes.Pods));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "data")]
    public Task Interlock_that_ignores_data_is_found() =>
        ShouldBreakAsync("no approval has listed", Named("an approved loss"), SweepOf("data-arrives"), Ignoring(Stakes.Disk));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "replica")]
    public Task Interlock_that_ignores_where_the_pods_run_is_found()
    {
        var blind = new InterlockCheck((stakes, facts, consent) => Interlock.Decide(stakes, facts with { Stranded = [] }, consent));
        var setup = Simulating.Setup() with { Plant = services => services.AddSingleton<IInterlock>(blind) };
        return ShouldBreakAsync("ran nowhere else", Named("a replaced worker"), SweepOf("taker-hangs"), setup);
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "way-back")]
    public Task Way_back_that_needs_the_cloud_is_found()
    {
        var setup = Simulating.Setup() with { Plant = services => services.AddSingleton<IGenerations, CloudBound>() };
        return ShouldBreakAsync("stays out of service", Named("a bad flag"), SweepOf("cloud-away", isAfter: true), setup);
    }

    private static Hazard SweepOf(string change, bool isAfter = false) =>
        new Sweep(pair => pair.Change.Name == change && pair.Moment.IsAfter == isAfter).Hazard;

    private static SimulationSetup Ignoring(Stakes ignored, params JsonNode[] edits)
    {
        var setup = Simulating.Setup(edits);
        var blind = new InterlockCheck((stakes, facts, consent) => Interlock.Decide(stakes & ~ignored, facts, consent));
        return setup with { Plant = setup.Plant + (services => services.AddSingleton<IInterlock>(blind)) };
    }

    private sealed class CloudBound(Generations real) : IGenerations
    {
        public Task CheckAsync(ClusterScope scope) => real.CheckAsync(scope);

        public Task BeforeChangeAsync(ClusterScope scope, Func<Task<bool>>? hasBegun) => real.BeforeChangeAsync(scope);

        public Task SettleAsync(ClusterScope scope) => real.SettleAsync(scope);
    }

    private static SimulationSetup WithoutPrerequisites(SimulationSetup setup) =>
        setup with { Plant = setup.Plant + (services => services.AddSingleton<IPrerequisites>(new NoPrerequisites())) };

    private sealed class NoPrerequisites : IPrerequisites
    {
        public Task<Progress> MeetAsync(ClusterScope scope, IReadOnlyList<Need> needs) => Task.FromResult(Progress.Done);

        public Task<Progress> CompleteAsync(ClusterScope scope, IReadOnlyList<Need> needs) => Task.FromResult(Progress.Done);
    }
}
