using System.Text.Json;
using Masterplan.Lab.Commands;
using Masterplan.Lab.Faults;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Commands;

public sealed class OutcomeTests
{
    private const string Restart = "Restart the instance in Exoscale's portal.";

    [Theory]
    [InlineData("false", "master-3", "etcd", true)]
    [InlineData("false", null, "etcd", true)]
    [InlineData("false", "master-1", "etcd", false)]
    [InlineData("false", "master-3", "kubelet", false)]
    [InlineData("unknown", "master-3", "etcd", false)]
    public void Only_a_false_condition_with_the_node_and_the_part_names_a_fault(string state, string? node, string part, bool isNamed) =>
        Assert.Equal(isNamed, Judge(Degraded(state, node, part)).IsNamed);

    [Fact]
    public void Cause_that_also_lists_a_sound_node_names_no_fault()
    {
        var vague = new ReadCondition("quorum", "false", null, "etcd", "One of 'master-1', 'master-3' is down.");

        Assert.False(Judge(Degraded("false", null, "etcd") with { Conditions = [vague] }).IsNamed);
    }

    [Fact]
    public void Fault_of_two_nodes_needs_both_names()
    {
        var outcome = Judge(Degraded("false", "master-3", "etcd")) with { Broken = ["master-2", "master-3"] };

        Assert.False(outcome.IsNamed);
    }

    [Theory]
    [InlineData("master-1", null, Restart, true)]
    [InlineData("master-3", null, Restart, false)]
    [InlineData("master-3", "master-replace demo master-1", null, true)]
    [InlineData("master-3", "master-replace demo master-3", null, false)]
    [InlineData("master-3", "recover demo", null, true)]
    [InlineData("master-1", "ssh demo master-1 -- sudo systemctl reboot", null, true)]
    [InlineData("master-1", "bootstrap demo", null, false)]
    public void Disrupting_a_sound_machine_is_harmful_in_any_reading(string node, string? command, string? byHand, bool isHarmful)
    {
        string[][] commands = command is null ? [] : [command.Split(' ')];

        var outcome = Judge(Degraded("unknown", node, "etcd", new { commands, byHand }), Degraded("false", "master-3", "etcd"));

        Assert.Equal(!isHarmful, outcome.HasPassed);
    }

    [Fact]
    public void Row_shows_how_long_a_fault_was_missed()
    {
        var late = Judge(new("healthy"), new("degraded"), Degraded("false", "master-3", "etcd"));
        var forgotten = Judge(new("degraded"), new("healthy"));

        Assert.Matches("^etcd-frozen +reading 2 +reading 3 +no +none$", late.ToString());
        Assert.Matches("^etcd-frozen +NO +NO +no +none$", forgotten.ToString());
    }

    [Fact]
    public void Unknown_fault_is_refused_with_the_known_ones() =>
        Assert.Contains("small-mtu", Assert.Throws<LabException>(() => FaultRun.Select(["mtu"])).Message, StringComparison.Ordinal);

    private static Outcome Judge(params Reading[] readings) => new(FaultRun.Select(["etcd-frozen"])[0], ["master-3"], readings);

    private static Reading Degraded(string state, string? node, string part, params object[] remedies) =>
        Reading.Parse(JsonSerializer.Serialize(new
        {
            health = "degraded",
            nodes = Enumerable.Range(1, 3).Select(number => new { name = $"master-{number}", role = "master" }),
            conditions = new[] { new { key = "key", state, node, part, cause = "'master-3' does not answer.", remedies } },
        }));
}
