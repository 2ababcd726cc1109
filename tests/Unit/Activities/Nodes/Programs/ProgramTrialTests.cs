using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;

namespace Masterplan.Activities.Tests.Nodes.Programs;

public sealed class ProgramTrialTests
{
    /// <summary>Every Linux has these packages. The lab's bootstrap tries the others.</summary>
    private static readonly List<NodeProgram> Usual =
    [
        .. NodePrograms.All.Where(program => program.Package?.Name.Split('/')[1]
            is "bash" or "sh" or "coreutils" or "findutils" or "grep" or "sed" or "tar" or "gzip"),
    ];

    [Fact]
    public async Task Sound_programs_pass_and_leave_no_file()
    {
        using var node = new FakePrograms(Usual.Select(program => program.Name));

        ProgramTrial.FaultsIn(await node.RunAsync(ProgramTrial.CommandOf(Usual))).ShouldBeEmpty();

        node.Leftovers.ShouldBeEmpty();
    }

    [Fact]
    public async Task Each_program_that_fails_is_named_with_its_error()
    {
        using var node = new FakePrograms("timeout");
        var tried = NodePrograms.All.Where(program => program.Trial.Length > 0 && !program.Name.StartsWith('/'))
            .ExceptBy(["bash", "timeout", "update_engine_client"], program => program.Name)
            .ToList();
        foreach (var program in tried)
            node.Write(program.Name, "echo unknown option >&2; exit 2");

        var faults = ProgramTrial.FaultsIn(await node.RunAsync(ProgramTrial.CommandOf(tried)));

        faults.Select(fault => fault.Program).ShouldBe(tried.Select(program => program.Name));
        faults.Single(fault => fault.Program == "dig").DescribeWithEffect("a").ShouldBe(
            "The program dig does not work on 'a': it ended with exit code 2, and printed 'unknown option'. Without it, DNS cannot be tested.");
    }

    [Fact]
    public async Task A_missing_program_is_named()
    {
        using var node = new FakePrograms("timeout");

        var result = await node.RunAsync(ProgramTrial.CommandOf([NodePrograms.Find("socat")!]));

        ProgramTrial.FaultsIn(result).ShouldBe([new("socat")]);
    }

    [Theory]
    [InlineData(127, "bash: line 1: sudo: command not found", "sudo is missing")]
    [InlineData(1, "sudo: a password is required", "sudo does not work")]
    [InlineData(1, "sudo: timeout: command not found", "timeout is missing")]
    [InlineData(127, "timeout: error while loading shared libraries: libc.so.6", "timeout does not work")]
    [InlineData(127, "timeout: failed to run command 'bash': No such file or directory", "bash is missing")]
    [InlineData(126, "timeout: failed to run command 'bash': Permission denied", "bash does not work")]
    [InlineData(139, "", "bash does not work")]
    public void A_script_that_has_not_started_names_the_program_that_failed(int exitCode, string error, string cause) =>
        ProgramTrial.FaultsIn(new CommandResult(exitCode, "", error)).ShouldHaveSingleItem().Describe("a").ShouldContain(cause);
}
