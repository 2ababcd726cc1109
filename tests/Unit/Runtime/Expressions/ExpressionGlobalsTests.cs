using Masterplan.Runtime.Authoring;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Expressions;

public sealed class ExpressionGlobalsTests
{
    /// <summary>Allocated bytes measure the work, whatever else the machine does.</summary>
    [Theory]
    [InlineData("Liquid", "{{ Variables.CurrentValue }}")]
    [InlineData("Liquid", "{% assign name = 'CurrentValue' %}{{ Variables[name] }}")]
    [InlineData("CSharp", "Variables[\"Current\" + \"Value\"]")]
    [InlineData("CSharp", "Variables.CurrentValue")]
    [InlineData("JavaScript", "variables.CurrentValue")]
    public async Task Round_of_a_loop_costs_the_same_for_any_number_of_items(string language, string text)
    {
        var costs = new List<(long Bytes, object? Value)>();
        var probes = new Probes { Does = (_, _, context) => MeasureAsync(context) };
        await using var runtime = await TestRuntime.StartAsync(configure: services => services.AddSingleton(probes));
        var body = Chart([Activity("Test.Probe", "Measure"), Activity("Elsa.Break", "Break")], "Measure->Break");
        var loop = Activity("Elsa.ForEach", "Each", ("items", Var("Current")), ("body", body));
        var definition = Definition("loop", Sequence(Set("Copy", "Current", "input.All"), loop), ["Current"], inputs: ["All"]);

        foreach (var count in new[] { 10, 10_000 })
            await runtime.RunAsync(definition, new() { ["All"] = Enumerable.Repeat("item", count).ToList() });

        costs.Select(cost => cost.Value).ShouldBe(["item", "item"]);
        costs[1].Bytes.ShouldBeLessThan(costs[0].Bytes + 100_000);

        Task<object?> MeasureAsync(ActivityExecutionContext context)
        {
            var expression = new Expression(language, text);
            context.Evaluate(expression, typeof(string));
            var before = GC.GetAllocatedBytesForCurrentThread();
            var value = context.Evaluate(expression, typeof(string));
            costs.Add((GC.GetAllocatedBytesForCurrentThread() - before, value));
            return Task.FromResult(value);
        }
    }

    [Theory]
    [InlineData("Liquid", "{{ Variables.size }} {{ Variables.Beds | join: '+' }} {{ Input.Guest.name }}{{ Input.None }}", "2 1+2 Ada")]
    [InlineData("Liquid", "{% for one in Variables %}{{ one[0] }}={{ one[1] }};{% endfor %}", "Name=bob;Beds=12;")]
    [InlineData("CSharp", "Variables", """{"Name":"bob","Beds":[1,2]}""")]
    public async Task Variables_and_inputs_are_maps(string language, string text, string written)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var write = Activity("Elsa.WriteLine", "Write", ("text", Input(language, text)));

        await runtime.RunAsync(Definition("maps", write, ["Name=bob", "Beds=[1,2]"]), new() { ["Guest"] = new { name = "Ada" } });

        runtime.Lines.ShouldBe([written]);
    }
}
