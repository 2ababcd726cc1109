using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;

namespace Masterplan.Activities.Tests.Workflows.Hooks;

public sealed class OwedHookTests
{
    /// <summary>Small letters are first workflows, and capital letters are second ones.</summary>
    [Theory]
    [InlineData(true, "", "abcCBA")]
    [InlineData(true, "b", "abBA")]
    [InlineData(true, "C", "abcCBA")]
    [InlineData(false, "a", "abcCBA")]
    public void Every_hook_that_has_begun_is_owed(bool isAwaited, string failing, string expected)
    {
        var hooks = "abc".Select(name => new HookSpec { Name = $"{name}", Before = $"{name}", After = $"{name}".ToUpperInvariant() });
        var owed = new OwedHook("turn", "demo", "node", "reboot") { Ahead = [.. hooks], IsAwaited = isAwaited };
        var called = "";

        foreach (var phase in HookPhase.Both)
        {
            while (owed.Next(phase, default) is { Call: { } call } calling)
            {
                called += call.Hook.WorkflowOf(phase);
                owed = calling.EndCall(call.Hook.WorkflowOf(phase) == failing ? "No." : "");
            }
        }

        called.ShouldBe(expected);
    }

    [Theory]
    [InlineData(15, 585)]
    [InlineData(3600, 600)]
    [InlineData(-15, 600)]
    public void Deadline_counts_only_while_a_host_works(int gap, int left)
    {
        var call = new HookCall(new(), HookPhase.After, "") { Left = TimeSpan.FromMinutes(10), CountedAt = DateTimeOffset.UnixEpoch };

        call.At(call.CountedAt.AddSeconds(gap)).Left.TotalSeconds.ShouldBe(left);
    }

    [Fact]
    public void Every_fault_of_the_spec_has_its_path()
    {
        var inputs = new Dictionary<string, string> { ["node"] = "a", ["Token"] = "${secret:a}" };
        HookSpec[] hooks =
        [
            new() { Name = "a", Role = "etcd", DeadlineMinutes = 0, Pool = "gpu" },
            new() { Name = "a", After = "b", Role = "master", Pool = "worker", Inputs = inputs },
        ];

        HookRules.Faults(new() { Hooks = hooks }).Select(fault => fault.Path).ShouldBe(
        [
            "hooks[0].before", "hooks[0].role", "hooks[0].deadlineMinutes", "hooks[0].pool",
            "hooks[1].name", "hooks[1].pool", "hooks[1].inputs['node']", "hooks[1].inputs['Token']",
        ]);
    }
}
