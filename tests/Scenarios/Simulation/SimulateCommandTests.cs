using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Masterplan.Host.Commands;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator;

namespace Masterplan.Scenarios.Simulation;

public sealed class SimulateCommandTests : IDisposable
{
    private const string Small = """
        masters: {count: 1}
        workers: {count: 2}
        addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("masterplan-simulate-").FullName;

    [Fact]
    [Trait("Length", "long")]
    public async Task Own_spec_reaches_none_of_its_addresses_and_the_same_seed_repeats_every_line()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var url = $"http://{listener.LocalEndpoint}";
        var spec = Write("spec.yaml", $$"""
            {{Small}}
            name: prod
            artifacts: {mirror: '{{url}}/mirror'}
            backup: {bucket: copies, endpoint: '{{url}}'}
            health: {http: [{name: shop, url: '{{url}}/up'}]}
            """);

        var first = await SimulateAsync("--spec", spec, "--seed", "2", "--days", "2", "--json");
        var second = await SimulateAsync("--spec", spec, "--seed", "2", "--days", "2", "--json");

        first.ExitCode.ShouldBe(0, first.Output + first.Errors);
        first.Output.ShouldContain($"backup prod --fetch {url}/copies/rehearsal");
        second.Output.ShouldBe(first.Output);
        var lines = first.Output.TrimEnd().Split('\n').Select(line => JsonElement.Parse(line)).ToList();
        var events = lines.SkipLast(1).Count(line => line.GetProperty("type").GetString() == "event");
        string[] totals = ["seeds", "days", "events", "violations"];
        totals.Select(name => lines[^1].GetProperty(name).GetInt32()).ShouldBe([1, 2, events, 0]);
        listener.Pending().ShouldBeFalse();
        Directory.Exists(Path.Combine(_folder, "data")).ShouldBeFalse();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Violation_exits_with_1_and_prints_the_promise_the_story_and_the_replay()
    {
        var teardown = Simulating.Shipped("cluster-teardown").Without("Verify").Without("DeleteRest");
        Write("cluster-teardown.json", teardown.ToJsonString());
        var spec = Write("spec.yaml", Small);

        var ended = await SimulateAsync("--spec", spec, "--workflows", _folder, "--seed", "2", "--days", "1");

        ended.ExitCode.ShouldBe(1, ended.Output + ended.Errors);
        ended.Output.ShouldContain("Broken invariant: After the teardown, nothing is billed.");
        ended.Output.ShouldContain("A person runs `masterplan teardown demo --delete-volumes`.");
        ended.Output.ShouldContain($"Replay it with: masterplan simulate --spec {spec} --workflows {_folder} --seed 2 --days 1");
        ended.Output.ShouldNotContain("Shrinking");
        ended.Output.ShouldContain("The story (times in UTC):");
    }

    [Fact]
    public async Task Workflow_that_cannot_succeed_does_not_pass()
    {
        Write("own.json", """{"definitionId": "own", "root": {"id": "Stop", "type": "Elsa.Fault"}}""");

        var ended =
            await SimulateAsync("--spec", Write("spec.yaml", Small), "--workflows", _folder, "--json");

        ended.ExitCode.ShouldBe(1, ended.Output + ended.Errors);
        ended.Output.ShouldContain(
            """[{"workflow":"own","ran":1,"succeeded":0,"stepsStruck":0,"unreached":[]}],"passed":false""");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Child_without_a_parent_does_not_pass()
    {
        var orphan = Simulating.Shipped("master-wait");
        orphan["definitionId"] = "orphan";
        Write("orphan.json", orphan.ToJsonString());

        var ended = await SimulateAsync("--spec", Write("spec.yaml", Small), "--workflows", _folder);

        ended.ExitCode.ShouldBe(1, ended.Output + ended.Errors);
        ended.Output.ShouldContain("Workflow 'orphan' never ran, so it does not pass.");
        ended.Output.ShouldNotContain("all invariants hold");
    }

    [Fact]
    public async Task Bad_numbers_specs_and_workflows_are_refused_with_every_fault()
    {
        Write("broken.json", "{");
        Write("unknown.json", """{"definitionId": "own", "root": {"id": "a", "type": "No.Such"}}""");

        ShouldBeRefused(await SimulateAsync("--days", "0", "--seeds", "-1"), "--seeds: -1", "--days: 0");
        ShouldBeRefused(await SimulateAsync("--spec", Write("bad.yaml", "masters: {count: 2}\nzones: x")), "masters.count", "zones");
        ShouldBeRefused(await SimulateAsync("--workflows", Path.Combine(_folder, "missing")), "There is no folder");
        ShouldBeRefused(await SimulateAsync("--workflows", _folder), "broken.json", "unknown.json", "No.Such");
    }

    [Fact]
    public async Task Faults_of_several_options_are_in_one_refusal()
    {
        Write("broken.json", "{");
        var spec = Write("bad.yaml", "masters: {count: 2}");

        var ended = await SimulateAsync("--days", "0", "--spec", spec, "--workflows", _folder);

        ShouldBeRefused(ended, "has 3 faults", "--days: 0", "--spec: masters.count", "--workflows: broken.json");
    }

    [Fact]
    public async Task Two_files_with_the_same_definition_are_refused()
    {
        var definition = Simulating.Shipped("node-reboot").ToJsonString();
        Write("edited.json", definition);
        Write("old copy.json", definition);

        var ended = await SimulateAsync("--workflows", _folder, "--days", "1");

        ShouldBeRefused(ended, "old copy.json: definitionId: 'edited.json' also defines 'node-reboot'.");
    }

    [Fact]
    public async Task Workflow_file_that_cannot_be_read_is_bad_input()
    {
        File.CreateSymbolicLink(Path.Combine(_folder, "moved.json"), "nowhere");

        ShouldBeRefused(await SimulateAsync("--workflows", _folder), "moved.json: It cannot be read");
    }

    [Fact]
    public async Task Workflow_file_in_the_code_page_of_Windows_is_refused()
    {
        File.WriteAllText(Path.Combine(_folder, "own.json"), """{"definitionId": "own", "name": "Zürich"}""", Encoding.Latin1);

        ShouldBeRefused(await SimulateAsync("--workflows", _folder), "own.json: A value at line 1 has a byte that is not UTF-8");
    }

    [Fact]
    public async Task Interrupted_simulation_names_the_command_that_plays_its_seed_again()
    {
        var options = new[] { "simulate", "--seed", "7", "--seeds", "3" };

        var ended = await RunAsync(() =>
            CommandRunner.RunAsync(RootCommandFactory.Create(), options, new CancellationToken(canceled: true)));

        ended.ExitCode.ShouldBe(130);
        ended.Errors.ShouldBe(
            "masterplan: interrupted in seed 7. Play it again with `masterplan simulate --seed 7 --days 400`.\n");
    }

    [Fact]
    public async Task Terminal_shows_the_day_in_a_line_that_is_erased_afterwards()
    {
        var ended = await RunAsync(() =>
        {
            var parsed = RootCommandFactory.Create().Parse("simulate");
            var report = new SimulationReport(parsed, days: 400, _ => "", isTerminal: true);
            report.Line(new(Seed: 3, Day: 37, default, "load", "The load changes.", [], IsEvent: true));
            report.ClearProgress();
            return Task.FromResult(report.End());
        });

        ended.Output.ShouldStartWith("\r\e[KSeed 3: day 37 of 400…\r\e[K\n0 of ");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static void ShouldBeRefused((int ExitCode, string Output, string Errors) ended, params string[] faults)
    {
        (ended.ExitCode, ended.Output).ShouldBe((2, ""), ended.Errors);
        foreach (var fault in faults)
            ended.Errors.ShouldContain(fault);
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(_folder, name), text);
        return Path.Combine(_folder, name);
    }

    private Task<(int ExitCode, string Output, string Errors)> SimulateAsync(params string[] options) =>
        RunAsync(() => CommandRunner.RunAsync(RootCommandFactory.Create(), ["simulate", .. options]));

    private async Task<(int ExitCode, string Output, string Errors)> RunAsync(Func<Task<int>> program)
    {
        using var clock = new VirtualClock(DateTimeOffset.UnixEpoch);
        await using StringWriter output = new(), errors = new();
        var variables = new Dictionary<string, string?>
        {
            ["MASTERPLAN_DATA"] = Path.Combine(_folder, "data"),
            ["MASTERPLAN_SHRINK_TRIALS"] = "0",
            ["TERM"] = null,
        };
        var exitCode = await VirtualProgram.RunAsync(new(clock, new(), 1), new(variables, output, errors), program);
        return (exitCode, output.ToString(), errors.ToString());
    }
}
