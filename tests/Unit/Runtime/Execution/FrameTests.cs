using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class FrameTests
{
    [Theory]
    [InlineData("Elsa.Finish")]
    [InlineData("Elsa.Complete")]
    public async Task A_step_ends_its_drawing_but_not_the_frame(string type)
    {
        List<string> seen = [];
        await using var runtime = await TestRuntime.StartAsync(options: Framing(seen));

        var run = await runtime.RunAsync(Of(Activity(type, "Frame"), WriteJs("Never", "'never'")));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        seen.ShouldBe(["opening", "ending"]);
        runtime.Lines.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_run_that_began_without_its_frame_gets_only_the_ending()
    {
        List<string> seen = [];
        var old = await TestRuntime.StartAsync();
        var id = await old.StartRunAsync(Of(Event("Wait", "Go"), WriteJs("Work", "'work'")));
        await old.UntilSuspendedAsync(id);
        await old.StopAsync();

        await using (var runtime = await TestRuntime.StartAsync(folder: old.Folder, options: Framing(seen)))
        {
            var token = TestContext.Current.CancellationToken;
            await runtime.Runtime.PublishEventAsync("Go", null, instanceId: id, cancellationToken: token);

            (await runtime.WaitAsync(id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
            runtime.Lines.ShouldBe(["work"]);
            seen.ShouldBe(["ending"]);
        }

        Directory.Delete(old.Folder, recursive: true);
    }

    private static JsonObject Of(params JsonObject[] steps) => Definition("framed", Sequence(steps));

    private static Func<RuntimeOptions, RuntimeOptions> Framing(List<string> seen) =>
        options => options with { Frames = _ => [new NotingFrame { Id = "Frame", Seen = seen }] };

    [Activity("Tests", "Tests", "Notes its opening and its ending.")]
    private sealed class NotingFrame : Activity, IFrame
    {
        public Activity? Body { get; set; }

        public ICollection<string> Drawn { get; set; } = [];

        IEnumerable<Activity> IComposite.Steps => [];

        internal List<string> Seen { get; init; } = [];

        public bool Supplies(Activity step, string input) => false;

        public ValueTask ScheduleAsync(ActivityExecutionContext context) => ExecuteAsync(context);

        protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
        {
            if (context.WorkflowExecutionContext.GetProperty<bool>(IFrame.IsLateKey))
                return EndAsync(context);

            Seen.Add("opening");
            return context.ScheduleActivityAsync(Body!, OnBodyCompletedAsync);
        }

        private ValueTask OnBodyCompletedAsync(ActivityCompletedContext completed) => EndAsync(completed.TargetContext);

        private ValueTask EndAsync(ActivityExecutionContext context)
        {
            Seen.Add("ending");
            return context.CompleteActivityAsync();
        }
    }
}
