using System.Diagnostics;

namespace Masterplan.Host.Tests.Queue;

/// <summary>Runs this suite's own runner as the worker of a queue, with the cases of <see cref="PlantedCases"/>.</summary>
[Trait("Needs", "time")]
public sealed class WorkerTests : IDisposable
{
    private const string Row = "Masterplan.Host.Tests.Queue.PlantedCases.A_row_does_what_it_says";
    private readonly QueueFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Cases_run_longest_first_and_the_rest_runs_after_a_crash_and_a_hang()
    {
        _folder.Write("costs.tsv", $"900|S|{NameOf("crash")}; 800|S|{NameOf("fail")}; 0.3|S|{NameOf("hang")}");
        _folder.Variables["TEST_LIMIT"] = "5";

        var (counts, errors) = await RunAsync("case", workers: 1, "pass hang fail crash");

        counts.ShouldBe("1 3 0");
        errors.ShouldBe($"{NameOf("crash")} [FAIL] was running when its worker died.\n{NameOf("hang")} [FAIL] exceeded its limit of 5 s.");
        Started().ShouldBe([NameOf("crash"), NameOf("fail"), NameOf("hang"), NameOf("pass")]);
    }

    [Fact]
    public async Task Two_workers_run_each_case_once_although_their_names_are_shortened()
    {
        var rows = Enumerable.Range(0, 40).Select(number => $"{new string('x', 80)}{number}");

        (await RunAsync("case", workers: 2, string.Join(' ', rows))).ShouldBe(("40 0 0", ""));

        Started().Distinct().Count().ShouldBe(40);
    }

    [Fact]
    public async Task A_suite_of_classes_continues_after_a_crash_without_repeating_a_test()
    {
        var (counts, errors) = await RunAsync("class", workers: 1, "first crash last");

        counts.ShouldBe("2 1 0");
        errors.ShouldBe($"{NameOf("crash")} [FAIL] was running when its worker died.");
    }

    [Fact]
    public async Task Only_listed_cases_run_and_one_that_no_worker_knows_fails()
    {
        _folder.Write("S.queue/cases", $"1|unit|{NameOf("pass")}; 1|unit|{NameOf("gone")}");

        (await RunAsync("case", workers: 1, "pass fail")).ShouldBe(("1 1 0", $"{NameOf("gone")} [FAIL] never ran."));
    }

    private static string NameOf(string row) => $"{Row}(row: \"{row}\")";

    private IEnumerable<string> Started() =>
        from journal in Directory.GetFiles(_folder.PathOf("S.queue"), "*.journal").Order()
        from fields in File.ReadLines(journal).Select(line => line.Split('\t'))
        where fields[0] == "started"
        select fields[1];

    private async Task<(string Counts, string Errors)> RunAsync(string unit, int workers, string rows)
    {
        (_folder.Variables["TEST_UNIT"], _folder.Variables[PlantedCases.Variable]) = (unit, rows);
        var runner = Path.Combine(AppContext.BaseDirectory, "Masterplan.Host.Tests");
        await _folder.CallAsync("tests/Support/Queue/run", "S.queue", $"{workers}", runner, "-preEnumerateTheories", "-method", Row);
        var (_, counts, errors) = await _folder.CallAsync("tests/Support/Queue/count", "S.queue");
        return (counts, errors);
    }
}

/// <summary>Without the variable, the only row passes.</summary>
public sealed class PlantedCases
{
    public const string Variable = "PLANTED_CASES";

    public static TheoryData<string> Rows => [.. (Environment.GetEnvironmentVariable(Variable) ?? "pass").Split(' ')];

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task A_row_does_what_it_says(string row)
    {
        if (row == "crash")
            Process.GetCurrentProcess().Kill();
        if (row is "crash" or "hang")
            await new TaskCompletionSource().Task;
        row.ShouldNotBe("fail");
    }
}
