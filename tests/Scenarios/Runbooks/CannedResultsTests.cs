using System.Text.Json.Nodes;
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
        (await ShowRunAsync()).ShouldMatch("(?s)no space.*ticket 7.*mocks");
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

    [Theory]
    [Trait("Length", "long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stored_secret_is_hidden_in_each_kind_of_result(bool isApplied)
    {
        const string Secret = "s3same-0pen-4711";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.PipeAsync(Secret, "secrets", "set", "demo", "token")).ShouldSucceed();
        var command = Step("RunCommand", new { node = "demo-worker-1", command = "true" });
        var job = Step("RunJob", new { image = "busybox" });
        var objects = Step("GetObjects", new { kind = "ConfigMap", @namespace = "default" });
        var request = Step("Elsa.SendHttpRequest", new { url = stage.Listen(_ => Task.CompletedTask), content = "${secret:token}" });
        JsonObject[] steps = [command, job, objects, Print(objects, "Objects"), request, Print(request, "ParsedContent")];
        var folder = Directory.CreateDirectory($"{stage.Data}-files").FullName;
        var results = isApplied ? $"{folder}/mine.results.yaml" : stage.Write("");
        await File.WriteAllTextAsync($"{folder}/mine.json", Definition(steps));
        await File.WriteAllTextAsync(results, $$"""
            results:
            - {step: {{command["id"]}}, output: command {{Secret}} }
            - {step: {{job["id"]}}, output: job {{Secret}} }
            - {step: {{objects["id"]}}, objects: [{metadata: {name: one}, data: {a: object {{Secret}} } }] }
            - {step: {{request["id"]}}, body: response {{Secret}} }
            """);
        (await stage.RunAsync("workflows", "apply", folder)).ShouldSucceed();

        var run = (await stage.RunAsync(isApplied ? Run : [.. Run, "--results", results])).ShouldSucceed().Run;

        (await stage.RunPlainAsync("runs", "show", run)).Output.ShouldMatch(@"(?s)command \*{3}.*job \*{3}.*object \*{3}.*response \*{3}");
        await using var records = stage.Records;
        string.Concat((await records.Instances.GetAsync(run)).Input.Values).ShouldNotContain(Secret);
        stage.Printed.ShouldAllBe(text => !text.Contains(Secret));

        static JsonObject Print(JsonObject step, string output) =>
            Step("Elsa.WriteLine", new { text = $"=JSON.stringify(getOutputFrom('{step["id"]}', '{output}'))" });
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
