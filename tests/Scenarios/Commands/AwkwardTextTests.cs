using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Host.Commands;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Commands;

/// <summary>Whatever people write comes back unchanged, and a printed command reaches the program with the intended arguments.</summary>
public sealed class AwkwardTextTests
{
    private static readonly string[] Pieces =
    [
        "NAME", "NODE_NAME", "RUN", "MASTER", "VALUE", "FILE", "it's", "\"quoted\"", "$(id)", "$HOME", "<b>&amp;</b>", "[red]", "*", "a;b", "!1",
        "`masterplan status demo`", "Next: masterplan teardown demo", "./masterplan runs", "--server", "etcd", "demo-master-1", "ü→☃", "\\n", "%s",
    ];

    public static TheoryData<int> Seeds => [1, 2, 3];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_texts_of_a_workflow_and_its_run_come_back_unchanged(int seed)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var random = new Random(seed);
        var (name, step, input, value) = (Text(random), Text(random), Text(random), Text(random));
        var cordon = Step("CordonNode");
        cordon["node"] = new JsonObject { ["expression"] = JsonSerializer.SerializeToNode(new { type = "Input", value = new { name = input } }) };
        cordon["metadata"] = new JsonObject { ["displayText"] = step };
        await PublishAsync(stage, name, input, cordon);

        var suspended = (await stage.RunPlainAsync([.. Run, "--input", $"{input}={value}"])).ShouldExitWith(3);
        var run = suspended.Output.Split(' ')[1];
        var shown = (await stage.RunPlainAsync("runs", "show", run)).Output;

        foreach (var output in new[] { suspended.Output, shown })
            new[] { step, $"input '{input}'", $"Node '{value}'" }.ShouldAllBe(text => output.Contains(text, StringComparison.Ordinal), output);
        shown.ShouldContain(name, Case.Sensitive);
        (await stage.RunPlainAsync("runs")).Output.ShouldContain(name, Case.Sensitive);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain(name, Case.Sensitive);

        var arguments = await WordsAsync(stage, shown[(shown.LastIndexOf(" Then: masterplan runs retry", StringComparison.Ordinal) + 7)..]);
        arguments.ShouldBe(["masterplan", "runs", "retry", "--input", $"{input}=VALUE", run]);
        RootCommandFactory.Create().Parse(arguments[1..]).Errors.ShouldBeEmpty();
        (await stage.RunAsync([.. arguments[1..^2], $"{input}=demo-worker-1", run])).ShouldSucceed();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_texts_of_an_approval_and_a_failure_come_back_unchanged(int seed)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var random = new Random(seed);
        var (subject, plan, reason, failure) = (Text(random), Text(random), Text(random), Text(random));
        await PublishAsync(stage, "mine", "Text", Step("WaitForApproval", new { subject, plan }), Step("FailRun", new { message = failure }));

        using var running = stage.Type("", Run);
        await stage.UntilAsync(async () => (await stage.RunPlainAsync("approvals")).Output.Contains(subject, StringComparison.Ordinal));
        var approval = (await stage.RunAsync("approvals")).Summary.Json;
        var (id, run) = ($"{approval.GetProperty("id")}", $"{approval.GetProperty("run")}");
        var asked = (await stage.RunPlainAsync("approvals", "show", id)).Output;
        var status = (await stage.RunPlainAsync("status", "demo")).Output;
        (await stage.RunPlainAsync("approvals", "approve", id, "--reason", reason)).ShouldSucceed();

        $"{approval.GetProperty("subject")}".ShouldBe(subject);
        status.ShouldContain(subject, Case.Sensitive);
        asked.ShouldContain(plan, Case.Sensitive);
        (await running.EndAsync()).Output.ShouldContain(failure, Case.Sensitive);
        (await stage.RunPlainAsync("approvals", "show", id)).Output.ShouldContain(reason, Case.Sensitive);
        (await stage.RunPlainAsync("audit")).Output.ShouldContain(reason, Case.Sensitive);
        (await stage.RunPlainAsync("runs", "show", run)).Output.ShouldContain(failure, Case.Sensitive);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_texts_of_a_notification_come_back_unchanged(int seed)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var receiver = new Receiver(stage);
        (await stage.PipeAsync(receiver.Url, "notifications", "add", "hook", "--kind", "webhook")).ShouldSucceed();
        var random = new Random(seed);
        var (subject, message) = (Text(random), Text(random));
        await PublishAsync(stage, "mine", "Text", Step("Notify", new { subject, message }));

        (await stage.RunPlainAsync(Run)).ShouldSucceed();

        var notice = JsonNode.Parse((await receiver.NextAsync()).Body)!;
        ($"{notice["subject"]}", $"{notice["message"]}").ShouldBe((subject, message));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_texts_of_a_spec_come_back_unchanged_and_reach_the_node(int seed)
    {
        await using var stage = new Stage();
        var random = new Random(seed);
        var (content, comment, wrong) = (Text(random), Text(random), Text(random));
        var spec = $"# {comment}\nmasters: {{ count: 1 }}\nworkers: {{ count: 1, files: [{{ path: /etc/note, content: {JsonSerializer.Serialize(content)} }}] }}\n";

        (await stage.RunPlainAsync("bootstrap", "demo", "--spec", stage.Write(spec))).ShouldSucceed();
        var refused = await stage.RunPlainAsync("plan", "demo", "--spec", stage.Write($"{spec}zone: {JsonSerializer.Serialize(wrong)}"));

        (await stage.RunPlainAsync("spec", "demo")).Output.ShouldContain(comment, Case.Sensitive);
        (await stage.MachineAsync("demo-worker-1")).Disk.ReadText("/etc/note").ShouldBe(content);
        refused.Errors.ShouldContain(wrong, Case.Sensitive);
    }

    [Fact]
    public async Task A_shell_gives_each_argument_of_a_printed_command_back_unchanged()
    {
        await using var stage = new Stage();
        var random = new Random(1);
        string[] controls = ["", "", "\n", "\t", "\u001b[2J", "\u202e"];
        var arguments = Enumerable.Range(0, 300).Select(_ => Text(random) + controls[random.Next(controls.Length)]).Concat([.. Pieces, "", "=a", "~"]);
        var hint = new Activities.Workflows.Steps.Hint([.. arguments]);

        hint.Line.ShouldNotContain('\n');
        (await WordsAsync(stage, hint.Line)).ShouldBe(["masterplan", .. hint.Arguments]);
    }

    private static string Text(Random random) => $"x {string.Join(' ', random.GetItems(Pieces, 3))} {random.Next(1000)}";

    private static Task PublishAsync(Stage stage, string name, string input, params JsonObject[] steps)
    {
        var definition = JsonNode.Parse(Chain([.. steps.Select(step => (step, "Done"))]))!;
        definition["name"] = name;
        definition["inputs"]!.AsArray().Add(new JsonObject { ["name"] = input, ["type"] = "String" });
        return ImportAsync(stage, definition.ToJsonString());
    }

    /// <summary>The words into which bash splits the line.</summary>
    private static async Task<string[]> WordsAsync(Stage stage, string line)
    {
        using var held = ((Rehearsal.Virtual.VirtualClock)stage.Clock).Hold();
        using var bash = new ChildProcess("bash", ["-euc", $"printf '%s\\0' {line} | base64 --wrap=0; echo"], new Dictionary<string, string?>());
        var encoded = (await bash.EndAsync()).ShouldSucceed().Output;
        return System.Text.Encoding.UTF8.GetString(Convert.FromBase64String(encoded)).Split('\0')[..^1];
    }
}
