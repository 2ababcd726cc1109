using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Commands;

public sealed class LeftoversTests
{
    [Fact]
    public async Task A_lab_is_alive_while_it_executes_another_program()
    {
        string[] chain = [.. Enumerable.Repeat("env", 200), "bash", "-c", "kill -STOP $$", "Masterplan.Lab"];
        using var process = Tool.Start("env", chain);
        var answers = new HashSet<bool>();

        do
            answers.Add(Leftovers.IsAlive(process.Id));
        while (ProgramOf(process.Id) != "bash");
        process.Kill();
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        answers.ShouldBe([true]);
        Leftovers.IsAlive(process.Id).ShouldBeFalse();
    }

    private static string ProgramOf(int process) => File.ReadAllText($"/proc/{process}/comm").Trim();
}
