using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Setup;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class ResultsFileTests
{
    private static readonly string Workflow = File.ReadAllText(Repository.PathOf("runbooks/disk-report.json"));
    private static readonly string Example = File.ReadAllText(Repository.PathOf("runbooks/disk-report.results.yaml"));

    [Theory]
    [InlineData("", "It is empty")]
    [InlineData("results: [\0", "It has a zero byte")]
    [InlineData("results:\n- a: b: c", "Line 2 is not valid YAML")]
    [InlineData("results: []\n---\ncases: []", "Line 3 begins a second document")]
    [InlineData("- step: Measure", "Expected fields")]
    [InlineData("result: []", "result: There is no such field")]
    [InlineData("results: [{step: Send report}]", "results[0].step: The workflow has no command, Job, HTTP request")]
    [InlineData("results: [{step: Measure, status: 200, exitCode: 256}]", "results[0].status:", "results[0].exitCode:")]
    [InlineData("results: [{step: Measure, objects: [1]}]", "results[0].objects: There is no such field", "results[0].objects[0]: Expected")]
    [InlineData("results: [{step: Measure, output: 1.30}]", "results[0].output: Expected a string")]
    [InlineData("results: [{step: Measure, error: timeout, output: a}]", "results[0].output: A step with an error")]
    [InlineData("results: [{step: Measure}, {step: Measure disk}]", "results[1]: An earlier result")]
    [InlineData("cases: [{inputs: {A: 1}, expect: {avoids: [B]}}]", "cases[0].name:", "cases[0].inputs.A:", "cases[0].expect.avoids[0]:")]
    public void Each_fault_has_the_file_and_its_path(string text, params string[] expected)
    {
        var faults = FaultsOf(text);

        faults.Count.ShouldBe(expected.Length, string.Join('\n', faults));
        foreach (var (fault, start) in faults.Zip(expected))
            $"{fault}".ShouldStartWith($"my.yaml: {start}");
    }

    [Fact]
    public void Manual_shows_the_file_of_the_template()
    {
        FaultsOf(Example).ShouldBeEmpty();
        File.ReadAllText(Repository.PathOf("docs/tasks/canned-results.md")).ShouldContain(Example);
    }

    [Fact]
    public Task Damaged_file_is_read_or_refused_by_its_name()
    {
        var insertions = Gen.OneOf("[", "{", "- ", ": ", "\"", "\\ud800", "*a", "&a ", "\t", "\n", "~", "1e999").Select(text => Encoding.UTF8.GetBytes(text));
        return Gen.Const(Encoding.UTF8.GetBytes(Example)).Damaged(insertions).Select(bytes => Encoding.UTF8.GetString(bytes))
            .HoldsAsync(500, text => Assert.All(FaultsOf(text), fault => fault.Path.ShouldBe("my.yaml")), text => text);
    }

    [Fact]
    public async Task Host_of_a_real_account_reads_no_canned_result()
    {
        var host = new HostSetup(new(AppContext.BaseDirectory), HostRole.Serves, "") { Cloud = new(IsRehearsal: false, null!) };
        var canned = new CannedResults(store: null!, host);

        (await canned.FindAsync(context: null!)).ShouldBeNull();
        (await canned.FindAsync(context: null!, "demo", "demo-worker-1")).ShouldBeNull();
        (await canned.FindAsync(context: null!, "demo")).ShouldBeNull();
    }

    private static List<ConfigurationFault> FaultsOf(string text)
    {
        var faults = new List<ConfigurationFault>();
        new ResultsFile("my.yaml", text).Read(JsonNode.Parse(Workflow)!.AsObject(), faults);
        return faults;
    }
}
