using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Tests.Activities.Http;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class StepOutputsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Each script is a version. All but the last fail.</summary>
    [Theory]
    [InlineData("typo()", "getOutputFrom('Get', 'Count')", "7")]
    [InlineData("typo()", "getOutputFrom('Each', 'CurrentValue')", "7")]
    [InlineData("typo()", "getOutputFrom('Get', 'Error') === null", "true")]
    [InlineData("typo()", "getOutputFrom('Get', 'Result')", "not kept the output 'Result' of 'Gives'")]
    [InlineData("typo()", "getOutputFrom('G' + 'et', 'result')", "not kept the output 'result'")]
    [InlineData("typo()", "getLastResult()", "not kept the output 'Result'")]
    [InlineData("typo() ; getLastResult(typo())", "getResultFromGet()", "not kept the output 'Result'")]
    [InlineData("getLastResult(typo())", "getResultFromGet()", "large 7")]
    public async Task Moved_run_has_the_output_or_says_that_it_is_lost(string earlier, string last, string result)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var scripts = earlier.Split(" ; ").Append(last).ToList();
        var run = await runtime.RunAsync(Version(scripts[0]));
        foreach (var script in scripts.Skip(1))
            await MoveAsync(runtime, run.Id, Version(script));

        var incidents = await runtime.Instances.OpenIncidentsAsync(Token);
        incidents.Select(incident => incident.Message).Concat(runtime.Lines).ShouldHaveSingleItem().ShouldContain(result);
    }

    [Theory]
    [InlineData("typo()", "count", "7")]
    [InlineData("getLastResult(typo())", "result", "large 7")]
    public async Task Output_that_is_bound_afterwards_sets_its_variable(string first, string output, string value)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Version(first));

        await MoveAsync(runtime, run.Id, Version("variables.Bound", output));

        runtime.Lines.ShouldBe([value]);
    }

    [Theory]
    [InlineData("result", false)]
    [InlineData("count", true)]
    public async Task Version_that_binds_a_lost_output_is_refused(string output, bool keepsNoLog)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var first = Version("typo()");
        first["customProperties"] = new JsonObject
        {
            ["logPersistenceMode"] = new JsonObject { ["default"] = keepsNoLog ? "Exclude" : "Include" },
        };
        var run = await runtime.RunAsync(first);

        var refusal = await Should.ThrowAsync<RunStateException>(MoveAsync(runtime, run.Id, Version("variables.Bound", output)));

        refusal.Message.ShouldContain("so 'Bound' would have no value");
    }

    [Fact]
    public async Task Output_of_an_earlier_round_ends_with_the_next_execution()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var say = WriteJs("Say", "`${getCountFromGet()} ${getErrorFromGet()}`");
        var body = Chart([Get(), say], "Get->Say", "Get:Failed->Say");

        await runtime.RunAsync(Definition("rounds", Activity("Elsa.ForEach", "Each", ("items", Js("[1, 0, 2]")), ("body", body))));

        runtime.Lines.ShouldBe(["1 null", "null nothing", "2 null"]);
    }

    [Fact]
    public async Task Parallel_rounds_read_their_own_outputs_also_after_a_wait()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var say = WriteJs("Say", "`${getCurrentValue()}: ${getCountFromGet()}, ${getLastResult()}`");
        var body = Sequence(Get(), Delay("Wait", "00:00:00.001"), say);

        await runtime.RunAsync(Definition("rounds", Activity("Elsa.ParallelForEach", "Each", ("items", Js("[1, 2]")), ("body", body))));

        runtime.Lines.ShouldBe(["1: 1, large 1", "2: 2, large 2"], ignoreOrder: true);
    }

    [Fact]
    public async Task Request_without_an_answer_leaves_no_earlier_status_in_its_variable()
    {
        await using var peer = await WebPeer.StartAsync((context, _) =>
        {
            context.Abort();
            return Task.CompletedTask;
        });
        await using var runtime = await TestRuntime.StartAsync();
        var send = Activity("Elsa.SendHttpRequest", "Send", ("url", Literal(peer.Address)), ("statusCode", To("v-Status")));

        await runtime.RunAsync(Definition("status", Sequence(send, WriteJs("Say", "`${getStatus()}`")), ["Status:Int32=200"]));

        runtime.Lines.ShouldBe(["null"]);
    }

    private static JsonObject Get() => Activity("Test.Gives", "Get", ("number", Js("getCurrentValue()")));

    private static JsonObject Version(string script, string? bound = null)
    {
        var get = Get();
        if (bound is not null)
            get[bound] = To("v-Bound");

        var loop = Activity("Elsa.ForEach", "Each", ("items", Js("[7]")), ("body", Sequence(get, WriteJs("Say", script))));
        return Definition("mine", loop, variables: bound is null ? [] : ["Bound"]);
    }

    private static async Task MoveAsync(TestRuntime runtime, string run, JsonObject version)
    {
        await runtime.Definitions.ImportAsync(version.ToJsonString(), Token);
        await runtime.Runtime.RetryLatestAsync(run, Token);
        await runtime.WaitAsync(run);
    }
}

[Activity("Test", "Test")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class Gives : CodeActivity, IMayFail
{
    public Input<int> Number { get; set; } = new(0);

    public Output<int>? Count { get; set; }

    [Output(IsSerializable = false)]
    public Output<string>? Result { get; set; }

    public Output<string> Error { get; set; } = default!;

    protected override void Execute(ActivityExecutionContext context)
    {
        var number = context.Get(Number);
        if (number == 0)
            throw new InvalidOperationException("nothing");

        context.Set(Count, number);
        context.Set(Result, $"large {number}");
    }
}
