using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Execution;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities;

public sealed class AlwaysTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Killed_at_each_checkpoint_and_cancelled_at_each_step_it_cleans_up_once()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        await runtime.Definitions.ImportAsync(Definition("work", Always("c", Say("work"), Say("c"))).ToJsonString(), Token);
        await runtime.Definitions.ImportAsync(Definition("undo", Say("a")).ToJsonString(), Token);
        var definition = Definition("nested", Sequence(Always("a", Always("b", Call("work"), Say("b")), Call("undo")), Say("after")));
        await runtime.Definitions.ImportAsync(definition.ToJsonString(), Token);
        var seen = new HashSet<string>();

        for (var cancelAt = 0; !seen.Contains("work c b a after"); cancelAt++)
        {
            var earlier = runtime.Lines.Length;
            var begun = await CrashAndCancelAsync(runtime, await runtime.Runtime.StartAsync(new("nested"), Token), cancelAt);

            var lines = runtime.Lines[earlier..];
            lines.Where(line => line.Length == 1).Reverse().ShouldBe(begun, $"Cancelled at {cancelAt}");
            seen.Add(string.Join(' ', lines));
        }

        seen.ShouldBe(["", "a", "b a", "c b a", "work c b a", "work c b a after"]);
    }

    [Theory]
    [InlineData("Elsa.Fault", "FaultStrategy", "Done", WorkflowSubStatus.Faulted, "clean: The body was cancelled.")]
    [InlineData("Elsa.Fault", null, "Done", WorkflowSubStatus.Suspended, "")]
    [InlineData("Test.SaysNo", "FaultStrategy", "Failed", WorkflowSubStatus.Finished, "clean: The step 'Says No' failed: No|next")]
    [InlineData("Test.ClosedGate", null, "Failed", WorkflowSubStatus.Suspended, "")]
    [InlineData("Elsa.Finish", null, "Done", WorkflowSubStatus.Finished, "clean: The body was cancelled.")]
    [InlineData("Elsa.Complete", null, "Done", WorkflowSubStatus.Finished, "clean: The body was cancelled.")]
    [InlineData("Elsa.End", null, "Done", WorkflowSubStatus.Finished, "clean: |next")]
    public async Task Clean_up_follows_the_end_of_the_body(string body, string? strategy, string port, WorkflowSubStatus status, string lines)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var always = Always("a", Sequence(Activity(body, "Body")), Write("Clean", "clean: ${variable:Why}"));
        always["error"] = To("v-Why");

        var run = await runtime.RunAsync(Definition("ends", Chart([always, Say("next")], $"a:{port}->Say next"), ["Why:String"], incidents: strategy));

        (run.SubStatus, string.Join('|', runtime.Lines)).ShouldBe((status, lines));
    }

    [Fact]
    public async Task Failed_clean_up_is_an_incident_that_only_a_forced_cancel_ends()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var always = Always("a", Say("work"), Activity("Elsa.Fault", "Broken"));
        var run = await runtime.RunAsync(Definition("broken", Chart([always, Say("next")], "a:Failed->Say next"), incidents: "FaultStrategy"));

        await runtime.Runtime.CancelAsync(run.Id, Token);
        (await runtime.WaitAsync(run.Id)).IncidentCount.ShouldBe(1);

        await runtime.Runtime.ForceCancelAsync(run.Id, Token);
        (await runtime.WaitAsync(run.Id)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldBeEmpty();
        var warnings = await runtime.Instances.JournalAsync(run.Id, new() { EventNames = ["Warning"] }, cancellationToken: Token);
        warnings.Items.ShouldHaveSingleItem().Message!.ShouldContain("without the clean-up");
    }

    [Theory]
    [InlineData("1h", "2h", WorkflowSubStatus.Finished, "clean late")]
    [InlineData("2h", "1h", WorkflowSubStatus.Faulted, "clean")]
    public async Task Time_limit_interrupts_a_step_that_hangs(string ofBody, string ofRun, WorkflowSubStatus status, string lines)
    {
        var (time, probes) = (new FakeTimeProvider(), new Probes());
        await using var runtime = await TestRuntime.StartAsync(time, configure: services => services.AddSingleton(probes));
        probes.Does = (_, _, context) =>
        {
            time.Advance(TimeSpan.FromHours(1));
            return new TaskCompletionSource<object?>().Task.WaitAsync(context.CancellationToken);
        };
        var limit = Activity("Masterplan.LimitRunTime", "Limit", ("timeLimit", Literal(ofRun)));
        var always = Always("a", Activity("Test.Probe", "Hang"), Say("clean"), ofBody);

        var run = await runtime.RunAsync(Definition("slow", Chart([limit, always, Say("late")], "Limit->a", "a:Timed out->Say late")));

        (run.SubStatus, string.Join(' ', runtime.Lines)).ShouldBe((status, lines));
    }

    /// <summary>The host finds a step's command by these data, and stops it.</summary>
    [Fact]
    public async Task Time_limit_that_strikes_during_an_attempt_keeps_the_journal_data_of_earlier_ones()
    {
        await using var runtime = await TestRuntime.StartAsync(new FakeTimeProvider());
        var always = Always("a", Activity("Test.HangsWhenResumed", "Hang"), Say("clean"), "1h");
        var run = await runtime.StartRunAsync(Definition("slow", Chart([always, Say("late")], "a:Timed out->Say late")));
        await runtime.IdleAsync(run);

        await runtime.PassAsync(TimeSpan.FromMinutes(10));
        await runtime.UntilAsync(() => Task.FromResult(runtime.Lines.Contains("late")));

        var steps = await runtime.Instances.ExecutionsAsync(run, cancellationToken: Token);
        var step = steps.Single(one => one.ActivityId == "Hang");
        step.Status.ShouldBe(ActivityStatus.Canceled);
        step.Payload.ShouldNotBeNull().ShouldContain("sleep");
    }

    [Fact]
    public async Task Cancel_does_not_interrupt_a_step_of_the_clean_up()
    {
        var probes = new Probes();
        await using var runtime = await TestRuntime.StartAsync(configure: services => services.AddSingleton(probes));
        probes.Does = async (_, _, context) =>
        {
            await runtime.Runtime.CancelAsync(context.WorkflowExecutionContext.Id, CancellationToken.None);
            context.CancellationToken.ThrowIfCancellationRequested();
            return null;
        };

        var run = await runtime.RunAsync(Definition("late", Always("a", Say("work"), Sequence(Activity("Test.Probe", "Undo"), Say("clean")))));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        probes.Ran.ShouldBe(["Undo"]);
        runtime.Lines.ShouldBe(["work", "clean"]);
    }

    private static JsonObject Say(string text) => Write($"Say {text}", text);

    private static JsonObject Call(string workflow) =>
        Activity("Elsa.ExecuteWorkflow", workflow, ("workflowDefinitionId", Literal(workflow)), ("waitForCompletion", Literal(true)));

    /// <summary>Loads each run again after each checkpoint, and repeats the cancel. Returns the 'Always' steps that have begun.</summary>
    private static async Task<List<string>> CrashAndCancelAsync(TestRuntime runtime, string run, int cancelAt)
    {
        var begun = new List<string>();
        for (var round = 0; (await runtime.Instances.GetAsync(run, Token)).FinishedAt is null; round++)
        {
            round.ShouldBeLessThan(100);
            if (round == cancelAt || round == cancelAt + 4)
                await runtime.Runtime.CancelAsync(run, Token);
            foreach (var id in (await runtime.Instances.DescendantsAsync(run, Token)).Select(child => child.Id).Prepend(run))
            {
                using var stopping = new CancellationTokenSource();
                using var subscription = runtime.Services.GetRequiredService<IRunEvents>().Subscribe(happened =>
                {
                    if (happened is { EventName: "Started", ActivityType: "Masterplan.Always" })
                        begun.Add(happened.ActivityId!);
                    stopping.Cancel();
                    return false;
                });
                await runtime.Services.GetRequiredService<InstanceRunner>().RunAsync(new RunSlot(id), stopping.Token);
            }
        }

        return begun;
    }
}

[Activity("Test", "Test")]
public sealed class ClosedGate : Activity, ISafeguard
{
    protected override void Execute(ActivityExecutionContext context) => throw new InvalidOperationException("Closed");
}

[Activity("Test", "Test")]
public sealed class HangsWhenResumed : Activity
{
    protected override void Execute(ActivityExecutionContext context)
    {
        context.ParentActivityExecutionContext!.SetProperty(ActivityExecutionContext.SubjectKey, "worker-1");
        context.JournalData["Command"] = "sleep";
        context.DelayFor(TimeSpan.FromMinutes(10), HangAsync);
    }

    private static async ValueTask HangAsync(ActivityExecutionContext context)
    {
        ((FakeTimeProvider)context.GetRequiredService<TimeProvider>()).Advance(TimeSpan.FromHours(1));
        await new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);
    }
}
