using Masterplan.Rehearsals.Harness;
using Microsoft.AspNetCore.Http;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class CannedResultsTests
{
    [Fact]
    public async Task Applied_file_answers_Jobs_and_requests_until_it_is_removed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var sent = 0;
        var job = Step("RunJob", new { image = "busybox" });
        var post = Step("Elsa.FlowSendHttpRequest", new { url = stage.Listen(request => request.Response.WriteAsync($"{++sent}")), enableResiliency = true });
        var write = Step("Elsa.WriteLine", new { text = $"='ticket ' + getOutputFrom('{post["id"]}', 'ParsedContent').id" });
        var folder = Directory.CreateDirectory($"{stage.Data}-files").FullName;
        var file = $"{folder}/mine.results.yaml";
        await File.WriteAllTextAsync($"{folder}/mine.json", Chain((job, "Failed"), (post, "200"), (write, "")));
        await File.WriteAllTextAsync(file, $$"""
            results:
            - {step: {{job["id"]}}, exitCode: 3, output: no space}
            - {step: {{post["id"]}}, body: {id: 7} }
            - {step: {{post["id"]}}, times: 1, error: timeout}
            - {step: {{post["id"]}}, times: 2, status: 503}
            """);

        (await stage.RunAsync("workflows", "apply", folder)).ShouldSucceed();
        (await stage.RunAsync("workflows", "export", folder)).ShouldSucceed();
        (await ShowRunAsync()).ShouldMatch("(?s)no space.*ticket 7.*canned results");
        sent.ShouldBe(0);

        File.Move(file, $"{folder}/other.results.yaml");
        (await stage.RunAsync("workflows", "check", folder)).ShouldExitWith(2).Errors.ShouldContain("'other.json' is missing");
        File.Delete($"{folder}/other.results.yaml");
        (await stage.RunAsync("workflows", "apply", folder)).ShouldSucceed();
        var uncanned = await ShowRunAsync();
        uncanned.ShouldNotContain("canned");
        uncanned.ShouldContain("no Job was executed");

        async Task<string> ShowRunAsync() => (await stage.RunPlainAsync("runs", "show", (await stage.RunAsync(Run)).ShouldSucceed().Run)).Output;
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Case_chooses_inputs_and_the_results_of_single_nodes()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var command = Command("echo \"${input:Text}\"");
        await PublishAsync(stage, Step("ForEachNode", new { onlyRead = true }, command));

        (await RunAsync("worker-2", "bad")).ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain("'demo-worker-2' ended with exit code 5");
        (await RunAsync("worker-2", "good")).ShouldExitWith(2).Errors.ShouldContain("It has 'bad'");
        (await RunAsync("worker-9", "bad")).ShouldExitWith(2).Errors.ShouldContain("cases[0].results[0].node: Cluster 'demo' has no node");

        Task<Ended> RunAsync(string node, string name) => stage.RunAsync([.. Run, "--case", name, "--results", stage.Write($$"""
            cases: [{name: bad, inputs: {Text: a}, results: [{step: {{command["id"]}}, node: {{node}}, exitCode: 5}]}]
            """)]);
    }
}
