using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Hosts;

/// <summary>The database goes away under what a run does just then.</summary>
[Trait("Store", "PostgreSQL")]
[Trait("Needs", "system")]
public sealed class DatabaseAwayTests(SharedDatabase database) : IClassFixture<SharedDatabase>
{
    [Fact]
    public async Task Step_under_which_the_database_goes_away_runs_again_and_needs_nobody()
    {
        var probes = new Probes();
        var fails = true;
        probes.Does = (id, value, context) =>
        {
            if (id != "Second" || !fails)
                return Task.FromResult(value);
            fails = false;
            throw Away();
        };
        await using var host = await StartAsync(probes);
        var ended = await host.WaitAsync(await host.StartRunAsync(Definition("away", Sequence(Activity("Test.Probe", "First"), Activity("Test.Probe", "Second"), Activity("Test.Probe", "Third")))));

        ended.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        ended.IncidentCount.ShouldBe(0);
        probes.Ran.ShouldBe(["First", "Second", "Second", "Third"]);
    }

    [Fact]
    public async Task Cancelled_run_gives_back_what_it_holds_though_the_database_was_away()
    {
        var holding = new Holding(new AggregateException(Away()));
        await using var host = await StartAsync(new Probes(), services => services.AddSingleton<IWorkflowCancellationHandler>(holding));
        var run = await host.StartRunAsync(Definition("held", Sequence(Event("E", "never"))));
        await host.UntilSuspendedAsync(run);
        await host.Runtime.CancelAsync(run, TestContext.Current.CancellationToken);

        (await host.WaitAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        holding.Asked.ShouldBe(2);
    }

    [Fact]
    public async Task A_refused_callers_write_is_not_stored_later_and_other_writes_wait()
    {
        var connection = database.NewConnection();
        var time = new FakeTimeProvider();
        await using var host = await TestRuntime.StartAsync(time, works: false, options: options =>
            SharedDatabase.Host(connection, "one")(options) with { WaitsWhileReadOnly = true });
        var store = host.Services.GetRequiredService<RuntimeStore>();
        var status = host.Services.GetRequiredService<IStoreStatus>();
        await store.WriteAsync(session => session.Execute("CREATE TABLE marks (name text)"));
        await using var admin = NpgsqlDataSource.Create(database.Server.ConnectionString);
        var alter = $"ALTER DATABASE {new NpgsqlConnectionStringBuilder(connection).Database} SET default_transaction_read_only";
        await admin.CreateCommand($"{alter} = on").ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
        await store.WriteAsync(session => session.Execute("SET default_transaction_read_only = on"));

        Task<int> refused;
        using (status.BeginRequest())
            refused = MarkAsync("caller");
        var waiting = MarkAsync("step");
        (await Should.ThrowAsync<StoreException>(PassAsync(refused))).Message.ShouldContain("accepts no writes");
        await admin.CreateCommand($"{alter} = off").ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
        await PassAsync(waiting);

        (await store.WriteAsync(session => session.Strings("SELECT name FROM marks"))).ShouldBe(["step"]);
        status.Failure.ShouldBeNull();

        Task<int> MarkAsync(string name) => store.WriteAsync(session => session.Execute("INSERT INTO marks VALUES (@p0)", name));

        async Task PassAsync(Task write)
        {
            using var ticks = new PeriodicTimer(TimeSpan.FromMilliseconds(20), TimeProvider.System);
            while (await ticks.WaitForNextTickAsync() && !write.IsCompleted)
                time.Advance(TimeSpan.FromSeconds(1));
            await write;
        }
    }

    /// <summary>As EF Core tells that the server ended under a query.</summary>
    private static InvalidOperationException Away() => new("x", new NpgsqlException("x", new EndOfStreamException()));

    private Task<TestRuntime> StartAsync(Probes probes, Action<IServiceCollection>? configure = null) => TestRuntime.StartAsync(
        configure: services =>
        {
            services.AddSingleton(probes);
            configure?.Invoke(services);
        },
        options: SharedDatabase.Host(database.NewConnection(), "one"));

    /// <summary>Cannot release what it holds at first.</summary>
    private sealed class Holding(Exception failure) : IWorkflowCancellationHandler
    {
        public int Asked { get; private set; }

        public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) => ++Asked == 1 ? throw failure : Task.CompletedTask;
    }
}
