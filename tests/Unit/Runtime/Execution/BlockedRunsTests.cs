using System.Collections.Concurrent;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

/// <summary>A parent waits for a child, which waits for an event inside an embedded workflow. Then something is damaged.</summary>
public sealed class BlockedRunsTests
{
    private const string Remove = "UPDATE Definitions SET Json=replace(Json, 'Elsa.WriteLine', 'Elsa.Removed') WHERE DefinitionId=";
    private const string OfChild = "InstanceId IN (SELECT Id FROM Instances WHERE DefinitionId='child')";
    private readonly Releases _releases = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string> Damages =>
    [
        Remove + "'parent'",
        Remove + "'child'",
        Remove + "'embedded'",
        "DELETE FROM Definitions",
        "UPDATE Definitions SET Json='{' WHERE DefinitionId='parent'",
        "UPDATE Definitions SET Json=replace(Json, 'Sequence1', 'Renamed')",
        $"UPDATE InstanceParts SET Json='{{' WHERE Key LIKE 'c|%' AND {OfChild}",
        "DELETE FROM InstanceParts",
    ];

    [Theory]
    [MemberData(nameof(Damages))]
    public async Task A_run_that_cannot_be_loaded_is_cancelled_with_its_children_and_releases_what_it_holds(string damage)
    {
        await using var runtime = await StartAsync();
        var (parent, child) = await WaitingAsync(runtime);
        await ChangeAsync(runtime, damage);

        await runtime.Runtime.CancelAsync(parent, Token);

        foreach (var run in new[] { parent, child })
        {
            await runtime.UntilAsync(async () => (await runtime.Instances.GetAsync(run, Token)).Status == WorkflowStatus.Finished);
            (await runtime.WaitAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
            (await runtime.Instances.BookmarksAsync(run, Token)).ShouldBeEmpty();
        }

        _releases.Runs.ShouldBe([parent, child], ignoreOrder: true);
        (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_run_that_wakes_is_blocked_with_one_incident_and_its_steps_keep_their_names_when_it_is_cancelled()
    {
        await using var runtime = await StartAsync();
        var (parent, child) = await WaitingAsync(runtime);
        await ChangeAsync(runtime, Remove + "'embedded'");
        (await BlockedAsync(runtime, parent)).ShouldNotBeNull().ShouldContain("The activity type 'Elsa.Removed' is unknown.");

        await runtime.Runtime.PublishEventAsync("Go", cancellationToken: Token);
        await runtime.WaitAsync(parent);
        await runtime.Runtime.SkipAsync(parent, cancellationToken: Token);
        await runtime.WaitAsync(parent);

        var incident = (await runtime.Instances.IncidentsAsync(parent, includeResolved: true, cancellationToken: Token)).Single();
        (incident.InstanceId, incident.ResolvedAt).ShouldBe((child, null));
        incident.Message.ShouldContain("version 1 of workflow 'child' cannot be loaded");
        await runtime.Runtime.CancelAsync(child, Token);
        (await runtime.WaitAsync(child)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        var waited = (await runtime.Instances.ExecutionsAsync(child, cancellationToken: Token)).Single(one => one.ActivityId == "Wait");
        (waited.ActivityType, waited.Status).ShouldBe(("Elsa.Event", ActivityStatus.Canceled));
        await runtime.WaitAsync(parent);
        (await runtime.Instances.IncidentsAsync(parent, cancellationToken: Token)).Single().Message.ShouldContain("ended as Cancelled");
    }

    [Fact]
    public async Task A_blocked_run_continues_where_it_was_once_its_workflow_can_be_loaded_again()
    {
        await using var runtime = await StartAsync();
        var (parent, _) = await WaitingAsync(runtime);
        await ChangeAsync(runtime, Remove + "'child'");
        await runtime.Runtime.PublishEventAsync("Go", cancellationToken: Token);
        await runtime.WaitAsync(parent);
        runtime.Lines.ShouldBeEmpty();

        await ChangeAsync(runtime, "UPDATE Definitions SET Json=replace(Json, 'Elsa.Removed', 'Elsa.WriteLine')");
        await runtime.Runtime.RetryAsync(parent, cancellationToken: Token);

        (await runtime.WaitAsync(parent)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["embedded", "child", "parent"]);
        (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldBeEmpty();
        (await BlockedAsync(runtime, parent)).ShouldBeNull();
    }

    private Task<TestRuntime> StartAsync() =>
        TestRuntime.StartAsync(configure: services => services.AddSingleton<IWorkflowCancellationHandler>(_releases));

    private static async Task<(string Parent, string Child)> WaitingAsync(TestRuntime runtime)
    {
        var embedded = Definition("embedded", Sequence(Event("Wait", "Go"), Write("W", "embedded")));
        embedded["options"]!["usableAsActivity"] = true;
        await runtime.Definitions.ImportAsync(embedded.ToJsonString(), Token);
        var child = Definition("child", Sequence(Activity("Embedded", "E"), Write("W", "child")));
        await runtime.Definitions.ImportAsync(child.ToJsonString(), Token);
        var call = Activity("Elsa.ExecuteWorkflow", "C", ("workflowDefinitionId", Literal("child")), ("waitForCompletion", Literal(true)));
        var parent = await runtime.StartRunAsync(Definition("parent", Sequence(call, Write("W", "parent"))));
        await runtime.UntilSuspendedAsync(parent);
        var waiting = (await runtime.Instances.DescendantsAsync(parent, Token)).Single().Id;
        await runtime.UntilSuspendedAsync(waiting);
        return (parent, waiting);
    }

    private static async Task ChangeAsync(TestRuntime runtime, string sql)
    {
        await runtime.Services.GetRequiredService<ISharedStore>().WriteAsync(session => session.Execute(sql));
        runtime.Services.GetRequiredService<WorkflowGraphs>().ForgetAll();
    }

    private static async Task<string?> BlockedAsync(TestRuntime runtime, string run) =>
        (await runtime.Services.GetRequiredService<IRunHistory>().TreeAsync(run, [], Token)).Blocked;

    private sealed class Releases : IWorkflowCancellationHandler
    {
        public ConcurrentBag<string> Runs { get; } = [];

        public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
        {
            Runs.Add(instance.Id);
            return Task.CompletedTask;
        }
    }
}
