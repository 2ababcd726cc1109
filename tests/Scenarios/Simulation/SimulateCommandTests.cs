using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Masterplan.Host.Commands;
using Masterplan.Host.Simulation;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Scenarios.Simulation;

public sealed class SimulateCommandTests : IDisposable
{
    private const string Small = """
        masters: {count: 1}
        workers: {count: 2}
        addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("masterplan-simulate-").FullName;

    [Fact]
    public async Task Own_spec_reaches_none_of_its_addresses_and_the_same_seed_repeats_every_line()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var url = $"http://{listener.LocalEndpoint}";
        var spec = Write("spec.yaml", $$"""
            {{Small}}
            name: prod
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
        new[] { "seeds", "days", "events", "violations" }.Select(name => lines[^1].GetProperty(name).GetInt32()).ShouldBe([1, 2, events, 0]);
        listener.Pending().ShouldBeFalse();
        Directory.Exists(Path.Combine(folder, "data")).ShouldBeFalse();
    }

    [Fact]
    public async Task Violation_exits_with_1_and_prints_the_promise_the_story_and_the_replay()
    {
        Write("cluster-teardown.json", Simulating.Shipped("cluster-teardown").Without("Verify").Without("DeleteRest").ToJsonString());
        var spec = Write("spec.yaml", Small);

        var ended = await SimulateAsync("--spec", spec, "--workflows", folder, "--seed", "2", "--days", "1");

        ended.ExitCode.ShouldBe(1, ended.Output + ended.Errors);
        ended.Output.ShouldContain("Broken promise: After the teardown, nothing is billed.");
        ended.Output.ShouldContain("A person runs `masterplan teardown demo --delete-volumes`.");
        ended.Output.ShouldContain($"Replay it with: masterplan simulate --spec {spec} --workflows {folder} --seed 2 --days 1");
    }

    [Fact]
    public async Task Bad_numbers_specs_and_workflows_are_refused_with_every_fault()
    {
        Write("broken.json", "{");
        Write("unknown.json", """{"definitionId": "own", "root": {"id": "a", "type": "No.Such"}}""");

        ShouldBeRefused(await SimulateAsync("--days", "0", "--seeds", "-1"), "--seeds: -1", "--days: 0");
        ShouldBeRefused(await SimulateAsync("--spec", Write("bad.yaml", "masters: {count: 2}\nzones: x")), "masters.count", "zones");
        ShouldBeRefused(await SimulateAsync("--workflows", Path.Combine(folder, "missing")), "There is no folder");
        ShouldBeRefused(await SimulateAsync("--workflows", folder), "broken.json", "unknown.json", "No.Such");
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private static void ShouldBeRefused((int ExitCode, string Output, string Errors) ended, params string[] faults)
    {
        (ended.ExitCode, ended.Output).ShouldBe((2, ""), ended.Errors);
        foreach (var fault in faults)
            ended.Errors.ShouldContain(fault);
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(folder, name), text);
        return Path.Combine(folder, name);
    }

    private async Task<(int ExitCode, string Output, string Errors)> SimulateAsync(params string[] options)
    {
        using var clock = new VirtualClock(DateTimeOffset.UnixEpoch);
        await using StringWriter output = new(), errors = new();
        var variables = new Dictionary<string, string?> { ["MASTERPLAN_DATA"] = Path.Combine(folder, "data") };
        var exitCode = await VirtualProgram.RunAsync(new(clock, new(), 1), new(variables, output, errors),
            () => CommandRunner.RunAsync(RootCommandFactory.Create(), ["simulate", .. options]));
        return (exitCode, output.ToString(), errors.ToString());
    }
}
