using Masterplan.Activities.Backups;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Simulator;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Simulation;

public sealed partial class PlantedFaultTests
{
    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "records")]
    public Task Keys_that_reach_a_master_before_the_bucket_are_found() =>
        ShouldBreakAsync<LateRecords>("The bucket lacks the keys", "backup");

    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "records")]
    [InlineData("A host with a stale state has changed", "spec-flag; renew; health older-copy#1")]
    [InlineData("have both changed", "upgrade second-copy@10")]
    public Task Host_that_ignores_newer_records_is_found(string how, string episodes) =>
        ShouldBreakAsync<Unfenced>(how, episodes);

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "outage")]
    public async Task Host_that_keeps_quiet_about_its_outage_is_found()
    {
        var script = Script.Of(masters: 1, "host-killed");
        var setup = Simulating.Setup() with { Plant = services => services.Remove(services.Single(StartsServerWatch)) };

        await script.ShouldReachAsync("The host starts again | Masterplan was down for");
        ShouldBeBroken(await Task.Run(() => Life.PlayAsync(script, setup)), "no notification says so");

        static bool StartsServerWatch(ServiceDescriptor service) =>
            service.ServiceType != typeof(ServerWatch) && service.ImplementationFactory is Func<IServiceProvider, ServerWatch>;
    }

    private static async Task ShouldBreakAsync<T>(string how, string episodes)
        where T : class, IGenerations
    {
        var setup = Simulating.Setup() with { Plant = services => services.AddSingleton<IGenerations, T>() };
        ShouldBeBroken(await Task.Run(() => Life.PlayAsync(Script.Of(masters: 1, episodes), setup)), how);
    }

    private sealed class LateRecords(Generations real) : IGenerations
    {
        public Task CheckAsync(ClusterScope scope) => real.CheckAsync(scope);

        public Task BeforeChangeAsync(ClusterScope scope, Func<Task<bool>>? hasBegun) => real.CheckAsync(scope);

        public Task SettleAsync(ClusterScope scope) => real.SettleAsync(scope);
    }

    private sealed class Unfenced(Generations real) : IGenerations
    {
        public Task CheckAsync(ClusterScope scope) => Task.CompletedTask;

        public Task BeforeChangeAsync(ClusterScope scope, Func<Task<bool>>? hasBegun) =>
            Record.ExceptionAsync(() => real.BeforeChangeAsync(scope)).AsTask();

        public Task SettleAsync(ClusterScope scope) => real.SettleAsync(scope);
    }
}
