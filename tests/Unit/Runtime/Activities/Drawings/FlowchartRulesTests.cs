using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>Examples whose results are read from the picture. They hold for both the runtime and the model.</summary>
public sealed class FlowchartRulesTests
{
    private const string Poll = "poll:Again>nap nap>poll poll:Yes>last";
    private const string Thrice = "poll=Again,Again,Yes";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData($"if:Yes>poll if:No>last {Poll}", "if=Yes", "if poll nap poll nap poll last")]
    [InlineData($"go>poll go>a a>last {Poll}", "", "go poll a nap poll nap poll last")]
    [InlineData($"go>poll go>a a>last {Poll}", "last=Merge", "go poll a nap poll nap poll last")]
    [InlineData($"if:Yes>poll if:No>last {Poll}", "if=Yes last=Race", "if poll nap poll nap poll last")]
    [InlineData("go>a go>poll poll:Again>go poll:Yes>last a>last", "", "go a poll go a poll go a poll last")]
    public Task Step_after_a_loop_runs_once_when_the_loop_has_ended(string lines, string settings, string trace) =>
        CheckAsync(lines, $"{Thrice} {settings}", trace);

    [Fact]
    public Task Join_on_a_side_branch_runs_in_each_round() =>
        CheckAsync("go>a go>b a>log b>log go>poll poll:Again>go", "poll=Again,Yes", "go a b poll log go a b poll log");

    [Fact]
    public Task Race_cancels_a_loop_that_sleeps() =>
        CheckAsync($"go>poll go>a a>b b>last {Poll}", $"{Thrice} nap=Wait last=Race", "go poll a nap? b last");

    [Fact]
    public Task Steps_that_are_queued_before_a_race_get_their_turn() =>
        CheckAsync("go>a go>b a>last b>c c>last", "last=Race", "go a b last");

    [Fact]
    public Task Slow_branch_of_a_cascade_does_not_delay_later_joins() =>
        CheckAsync("go>slow go>first slow>first first>last go>last", "slow=Wait first=Cascade", "go slow? first last slow");

    [Theory]
    [InlineData("a:Yes>b a>b", "a=Yes+Done", "a b")]
    [InlineData("a>b b:Again>a b:No>a", "b=Again+No,Yes", "a b a b")]
    [InlineData("go>a go>last a>last", "a=", "go a last")]
    public Task Step_may_have_several_outcomes_or_none(string lines, string settings, string trace) => CheckAsync(lines, settings, trace);

    [Theory]
    [InlineData("if:No>other other>last", "go if other last")]
    [InlineData("if:No>other", "go if other join! join last")]
    public Task Join_that_misses_a_branch_needs_a_way_around_it(string lines, string trace) =>
        CheckAsync($"go>if go>join if:Yes>join join>last {lines}", "if=No join=Merge", trace);

    [Theory]
    [InlineData("")]
    [InlineData("a>end")]
    public async Task Join_that_can_never_run_suspends_the_run_also_after_a_retry(string more)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var drawing = Parse($"if:Yes>a if:No>b a>join b>join {more}", "if=Yes join=Merge end=End");
        var run = await runtime.RunAsync(Definition("stuck", drawing.ToJson()));
        run.SubStatus.ShouldBe(WorkflowSubStatus.Suspended);

        await runtime.Runtime.RetryAsync(run.Id, cancellationToken: Token);
        await runtime.WaitAsync(run.Id);

        var incident = (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldHaveSingleItem();
        incident.Message.ShouldStartWith("'join' waits for all its branches, but these can no longer arrive: 'b' (Done).");
    }

    [Fact]
    public Task Skipping_a_join_after_the_end_repeats_no_step() =>
        CheckAsync("if:Yes>join if:No>join if:Yes>a join>a a>end", "if=Yes join=Merge a=Cascade end=End", "if a end join! join");

    [Fact]
    public async Task Mode_that_cannot_be_evaluated_is_an_incident_of_the_join()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var join = Activity("Elsa.FlowJoin", "J", ("mode", Js("'Sometimes'")));
        await runtime.RunAsync(Definition("mode", Chart([Write("A", "a"), Write("B", "b"), join], "A->B", "A->J", "B->J")));

        (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldHaveSingleItem().ActivityId.ShouldBe("J");
    }

    [Theory]
    [InlineData("if:Yes>a if:No>b a>b b:Again>a", "None", "from 'b' to 'a' closes a loop that can be entered at several steps")]
    [InlineData("go>if if:Again>a if:Again>b a>go b>go", "None", "Several parallel branches of 'if' return to 'go'")]
    [InlineData("a>b", "Quorum", "The merge mode 'Quorum' is unknown")]
    public async Task Drawing_without_a_meaning_is_not_published(string lines, string mode, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var drawing = Parse(lines, "");
        drawing.Steps[0] = drawing.Steps[0] with { Mode = mode };

        var refusal = await Should.ThrowAsync<DefinitionException>(() => runtime.StartRunAsync(Definition("odd", drawing.ToJson())));

        refusal.Faults.ShouldHaveSingleItem().ToString().ShouldContain(reason);
    }

    /// <summary>A setting gives a step its kind, merge mode or plan.</summary>
    internal static Drawing Parse(string connections, string settings)
    {
        var lines = connections.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(text => text.Split(':', '>'))
            .Select(parts => new Line(parts[0], parts.Length == 3 ? parts[1] : "Done", parts[^1]))
            .ToList();
        var values = settings.Split(' ').Select(text => text.Split('=')).ToLookup(parts => parts[0], parts => parts[^1]);
        var ids = lines.SelectMany(line => new[] { line.From, line.To }).Distinct();
        return new([.. ids.Select(id => values[id].Aggregate(new Step(id, Kind.Work), With))], lines);

        static Step With(Step step, string value) => value switch
        {
            "Merge" or "Race" or "Cascade" => step with { Mode = value },
            "Wait" or "End" => step with { Kind = Enum.Parse<Kind>(value) },
            _ => step with { Plan = value },
        };
    }

    private static async Task CheckAsync(string lines, string settings, string trace)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var drawing = Parse(lines, settings);
        var id = await runtime.StartRunAsync(Definition("example", drawing.ToJson()));

        string.Join(' ', await new DrawingRun(runtime, id, seed: 0, crashChance: 1).TraceAsync()).ShouldBe($"{trace} finished");
        string.Join(' ', new RunModel(drawing, seed: 0).Trace).ShouldBe($"{trace} finished");
    }
}
