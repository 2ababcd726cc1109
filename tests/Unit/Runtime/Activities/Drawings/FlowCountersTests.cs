using System.Text.Json.Nodes;
using Masterplan.Runtime.Store;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>Each case has the properties that release 0.4.0 stored for a waiting flowchart, and the steps that must follow.</summary>
public sealed class FlowCountersTests
{
    private static readonly JsonObject Cases = JsonNode.Parse(
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Activities", "Drawings", "waiting-in-0.4.0.json")))!.AsObject();

    public static TheoryData<string> Names => [.. Cases.Select(one => one.Key)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Run_that_waited_in_an_earlier_release_continues(string name)
    {
        var recorded = Cases[name]!;
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var drawing = FlowchartRulesTests.Parse($"{recorded["connections"]}", $"{recorded["settings"]}");
        var id = await runtime.StartRunAsync(Definition("released", drawing.ToJson()));
        var run = new DrawingRun(runtime, id, seed: 0, crashChance: 0);
        var before = (await run.TraceAsync((int)recorded["resumptions"]!)).Count;

        await ReplaceAsync(runtime, id, recorded["properties"]!);

        string.Join(' ', (await run.TraceAsync()).Skip(before)).ShouldBe($"{recorded["then"]} finished");
    }

    internal static Task ReplaceAsync(TestRuntime runtime, string id, JsonNode properties) =>
        runtime.Services.GetRequiredService<RuntimeStore>().WriteAsync(session =>
        {
            var chart = session.Strings("SELECT Json FROM InstanceParts WHERE InstanceId=@p0 AND Key LIKE 'c|%'", id)
                .Select(json => JsonNode.Parse(json)!)
                .Single(context => $"{context["nodeId"]}" == "Workflow1:Chart");
            chart["properties"] = properties.DeepClone();
            session.Execute(Sql.PutPart, id, $"c|{chart["id"]}", chart.ToJsonString());
        });
}
