using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Workflows;

/// <summary>The rows are the palette's steps. Each fails at an input, before it has done anything.</summary>
public sealed class SkippedVerdictTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("good")]
    [InlineData("good and Done")]
    public async Task No_skip_or_retry_takes_the_good_port_of_a_verdict(string connected)
    {
        await using var host = await TestHost.StartAsync();
        var taken = new List<string>();
        foreach (var step in StepsOf<IGivesVerdict>(host))
        {
            var verdict = ((IGivesVerdict)step.Create()).Verdict;
            if (verdict.Good == StepVerdict.Done)
                continue;

            var run = await SuspendAsync(host, step, connected == "good" ? [verdict.Good] : verdict.Success);
            await host.Runtime.RetryAsync(run, cancellationToken: Token);
            await host.EndAsync(run);
            var isSkipped = await TrySkipAsync(host, run);

            var executed = (await host.Instances.ExecutionsAsync(run, null, isCompleted: true, Token)).Select(one => one.ActivityId).ToList();
            if (executed.Contains($"After {verdict.Good}") || (isSkipped && (verdict.IsFinal || !executed.Contains("After Done"))))
                taken.Add(step.Name);
        }

        taken.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_output_Error_is_empty_after_a_step_has_ended_without_a_failure()
    {
        await using var host = await TestHost.StartAsync();
        var (kept, cleared) = (new List<string>(), 0);
        foreach (var step in StepsOf<IMayFail>(host))
        {
            var run = await SuspendAsync(host, step, [StepVerdict.Done]);
            (await TrySkipAsync(host, run)).ShouldBeTrue(step.Name);

            if ((await host.Instances.GetAsync(run, Token)).Name == "Problem: null")
                cleared++;
            else
                kept.Add(step.Name);
        }

        kept.ShouldBeEmpty();
        cleared.ShouldBeGreaterThan(15);
    }

    /// <summary>Containers have tests of their own, because they need a body.</summary>
    private static List<ActivityDescriptor> StepsOf<T>(TestHost host) =>
    [
        .. from step in host.Services.GetRequiredService<IActivityRegistry>().Descriptors
           where step.Create() is T and (Masterplan.Activities.Workflows.Steps.DurableActivity or Masterplan.Runtime.Activities.Http.FlowSendHttpRequest)
           select step,
    ];

    private static async Task<bool> TrySkipAsync(TestHost host, string run)
    {
        try
        {
            await host.Runtime.SkipAsync(run, cancellationToken: Token);
            await host.EndAsync(run);
            return true;
        }
        catch (RunStateException refusal) when (refusal.Message.Contains("cannot be skipped"))
        {
            return false;
        }
    }

    private static async Task<string> SuspendAsync(TestHost host, ActivityDescriptor step, string[] ports)
    {
        var failing = new JsonObject { ["id"] = "Step", ["type"] = step.TypeName };
        foreach (var input in step.Inputs.Where(input => input.IsRequired).Select(input => input.Name).Append(step.Namespace == "Elsa" ? "Url" : "Deadline"))
            failing[char.ToLowerInvariant(input[0]) + input[1..]] = Script("null.value");
        if (step.Create() is IMayFail)
            failing["error"] = JsonNode.Parse("""{"typeName": "String", "memoryReference": {"id": "problem"}}""");

        var id = $"test-{Guid.NewGuid():n}";
        var next = ports.Select(port => new JsonObject { ["id"] = $"After {port}", ["type"] = "Elsa.SetName", ["value"] = Script("'Problem: ' + variables.Problem") });
        var lines = ports.Select(port => new JsonObject { ["source"] = "Step", ["sourcePort"] = port, ["target"] = $"After {port}" });
        var definition = new JsonObject
        {
            ["definitionId"] = id,
            ["options"] = new JsonObject { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" },
            ["variables"] = JsonNode.Parse("""[{"id": "problem", "name": "Problem", "typeName": "String", "value": "of an earlier round"}]"""),
            ["root"] = new JsonObject
            {
                ["id"] = "Flow", ["type"] = "Elsa.Flowchart", ["activities"] = new JsonArray([failing, .. next]), ["connections"] = new JsonArray([.. lines]),
            },
        };
        await host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(definition.ToJsonString(), Token);
        var run = await host.Runtime.StartAsync(new StartRequest(id), Token);
        (await host.EndAsync(run)).IncidentCount.ShouldBe(1, step.Name);
        return run;
    }

    private static JsonObject Script(string text) => new() { ["expression"] = new JsonObject { ["type"] = "JavaScript", ["value"] = text } };
}
