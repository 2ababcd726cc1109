using System.Text.Json.Nodes;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Expressions.DynamicCSharp;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Tests.Activities.Http;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests;

/// <summary>The limits of workflows in docs/reference/sizes.md, at each limit and just past it.</summary>
public sealed class SizesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The first rows leave room for the statements and the memory that the script needs besides.</summary>
    [Theory]
    [InlineData("JavaScript", "for (let i = 0; i < #; i++);", 999_990, 1_000_001, "more statements than allowed")]
    [InlineData("JavaScript", "'x'.repeat(#).length", 33_000_000, 33_554_433, "exceeds the memory limit")]
    [InlineData("JavaScript", "const f = n => n > 1 ? 1 + f(n - 1) : 1; f(#)", 100, 102, "recursion limit")]
    [InlineData("JavaScript", "let a = []; for (let i = 1; i < #; i++) a = [a]; a", 60, 61, "deeper than 60 levels")]
    [InlineData("Liquid", "{% for i in (1..#) %}{% endfor %}", 100_000, 100_001, "iterations")]
    public async Task Work_of_an_expression(string type, string text, int limit, int past, string fault)
    {
        await using var runtime = await TestRuntime.StartAsync();

        (await FaultAsync(runtime, Evaluating(type, text.Replace("#", $"{limit}")))).ShouldBeNull();
        (await FaultAsync(runtime, Evaluating(type, text.Replace("#", $"{past}")))).ShouldNotBeNull().ShouldContain(fault);
    }

    [Fact]
    public async Task Value_of_a_script_counts_its_repeated_parts()
    {
        const int Memory = 1 << 20;
        await using var runtime = await TestRuntime.StartAsync(options: all => all with { ScriptMemory = Memory });

        // The list counts 64 bytes, and each of its 64 strings 8 besides its characters.
        static JsonObject Returning(int more) =>
            Evaluating("JavaScript", $"const s = 'x'.repeat({(Memory / 64) - 9}); [...Array(63).fill(s), s + 'x'.repeat({more})]");

        (await FaultAsync(runtime, Returning(0))).ShouldBeNull();
        (await FaultAsync(runtime, Returning(1))).ShouldNotBeNull().ShouldContain("value exceeds the memory limit");
    }

    [Theory]
    [InlineData("Liquid blocks", 100, "nested deeper than 100 levels")]
    [InlineData("C# characters", 500, "more than 500 characters")]
    [InlineData("JSON levels", 64, "depth")]
    public async Task Size_of_a_definition(string what, int limit, string fault)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);

        runtime.Definitions.Validate(DefinitionWith(what, limit)).ShouldBeEmpty();
        runtime.Definitions.Validate(DefinitionWith(what, limit + 1)).ShouldHaveSingleItem().Message.ShouldContain(fault);
    }

    /// <summary>The first length leaves room for the operations.</summary>
    [Fact]
    public async Task Characters_that_CSharp_works_on()
    {
        await using var runtime = await TestRuntime.StartAsync();
        static JsonObject Trimming(int length) => Definition(
            "trims", Activity("Elsa.WriteLine", "Line", ("text", Input("CSharp", "Variables.Text.Trim()"))),
            variables: [$"Text:String={new string('x', length)}"]);

        (await FaultAsync(runtime, Trimming(99_990))).ShouldBeNull();
        (await FaultAsync(runtime, Trimming(100_001))).ShouldNotBeNull().ShouldContain("exceed 100000");
    }

    [Fact]
    public void Dynamic_CSharp()
    {
        static string Sum(int parts) => string.Join('+', Enumerable.Repeat('1', parts));

        DynamicCSharpParser.TryParse(Sum(500)).ShouldNotBeNull();
        DynamicCSharpParser.TryParse(Sum(501)).ShouldBeNull();
        DynamicOperators.Bounded(new('x', 100_000)).Length.ShouldBe(100_000);
        Should.Throw<Exception>(() => DynamicOperators.Bounded(new('x', 100_001))).Message.ShouldContain("exceed 100000");
    }

    [Fact]
    public void Name_of_a_type()
    {
        var dimensions = string.Concat(Enumerable.Repeat("[]", 97));

        VariableTypes.Find($"String{dimensions}", isArray: false).ShouldNotBeNull();
        VariableTypes.Find($"Boolean{dimensions}", isArray: false).ShouldBeNull();
    }

    [Fact]
    public async Task Interval_of_a_schedule()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        Task PublishAsync(string interval)
        {
            var timer = Activity("Elsa.Timer", "T", ("interval", Literal(interval)), ("canStartWorkflow", true));
            return runtime.Definitions.ImportAsync(Definition("ticks", Chart([timer])).ToJsonString(), Token);
        }

        await PublishAsync("1s");
        (await Should.ThrowAsync<DefinitionException>(PublishAsync("999ms"))).Message.ShouldContain("needs at least");
    }

    [Fact]
    public async Task Answer_to_a_request()
    {
        await using var peer = await WebPeer.StartAsync((context, _) =>
        {
            context.Response.ContentType = "text/plain";
            var size = (8 << 20) + context.Request.Query.Count;
            return context.Response.Body.WriteAsync(Enumerable.Repeat((byte)'x', size).ToArray()).AsTask();
        });
        await using var runtime = await TestRuntime.StartAsync();
        JsonObject Asking(string query) => Definition("asks", Activity("Elsa.SendHttpRequest", "S", ("url", Literal(peer.Address + query))));

        (await FaultAsync(runtime, Asking(""))).ShouldBeNull();
        (await FaultAsync(runtime, Asking("?more=1"))).ShouldNotBeNull().ShouldContain("is larger than");
    }

    [Fact]
    public void Retries_of_a_request()
    {
        var strategy = HttpCallStrategy.None with { MaxRetryAttempts = 1000 };

        (strategy.Retries(100), strategy.Retries(101)).ShouldBe((true, false));
        strategy.WaitAfter(1, retryAfter: TimeSpan.FromSeconds(3601), random: 0).ShouldBe(TimeSpan.FromHours(1));
    }

    [Fact]
    public async Task Events_for_a_slow_reader()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var hub = runtime.Services.GetRequiredService<RunEventHub>();
        using var first = hub.Subscribe();
        await runtime.RunAsync(Definition("sample", Write("W", "x")));
        var sample = await first.Reader.ReadAsync(Token);
        using var slow = hub.Subscribe(happened => happened.InstanceId != sample.InstanceId);

        for (var number = 1; number <= 10_001; number++)
            hub.PublishLocally(sample with { InstanceId = $"{number}" });

        (slow.Reader.Count, (await slow.Reader.ReadAsync(Token)).InstanceId).ShouldBe((10_000, "2"));
    }

    [Fact]
    public async Task Runs_at_once()
    {
        using var limit = new ConcurrencyLimit(new());
        for (var run = 0; run < 64; run++)
            limit.AcquireAsync(isAlone: false, Token).IsCompleted.ShouldBeTrue();

        var next = limit.AcquireAsync(isAlone: false, Token);

        next.IsCompleted.ShouldBeFalse();
        limit.Release(wasAlone: false);
        await next;
    }

    /// <summary>Other tests reach these limits with smaller values.</summary>
    [Fact]
    public void Defaults_of_times_and_memory()
    {
        var options = new RuntimeOptions();

        (options.ScriptTimeout.TotalSeconds, options.HttpTimeout.TotalSeconds, options.ScriptMemory).ShouldBe((2, 100, 64 << 20));
    }

    private static string DefinitionWith(string what, int size)
    {
        string Times(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
        return what switch
        {
            "Liquid blocks" => Evaluating("Liquid", Times("{% if true %}", size) + Times("{% endif %}", size)).ToJsonString(),
            "C# characters" => Evaluating("CSharp", $"\"{Times("x", size - 9)}\".Trim()").ToJsonString(),
            _ => Evaluating("Literal", "x").ToJsonString().Insert(1, $"\"deep\": {Times("[", size - 1)}{Times("]", size - 1)},"),
        };
    }

    private static JsonObject Evaluating(string type, string text) => Definition("evaluates", type == "JavaScript"
        ? Activity("Elsa.RunJavaScript", "Script", ("script", Literal(text)))
        : Activity("Elsa.WriteLine", "Line", ("text", Input(type, text))));

    private static async Task<string?> FaultAsync(TestRuntime runtime, JsonObject definition)
    {
        var run = await runtime.RunAsync(definition);
        return (await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: Token)).SingleOrDefault()?.Message;
    }
}
