using CsCheck;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Queue;

/// <summary>The scripts from which <c>./test</c> gets its parts, counts and costs.</summary>
public sealed class QueueScriptsTests : IDisposable
{
    private const string APasses = "started|a; passed|a|1|2|a; finished|a";
    private const string BPasses = "started|b; passed|b|3|9|b; finished|b";
    private readonly QueueFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData($"{APasses}; {BPasses}; exit|0", "2 0 0", "")]
    [InlineData($"{APasses}; started|b; skipped|b|0|0|b; finished|b; exit|0", "1 0 1", "")]
    [InlineData($"{APasses}; started|b; failed|b|0|0|b; finished|b; exit|1", "1 1 0", "")]
    [InlineData($"{APasses}; started|b; failed|b|0|0|b; finished|b; exit|0", "1 1 0", "")]
    [InlineData($"{APasses}; started|b; failed|b|0|0|b; finished|b; exit|134", "1 2 0", "A worker [FAIL] exited with 134.")]
    [InlineData($"{APasses}; {BPasses}; error|no disposal; exit|1", "2 1 0", "Outside of a test [FAIL] no disposal")]
    [InlineData($"{APasses}; {BPasses}; exit|1", "2 1 0", "A worker [FAIL] exited with 1.")]
    [InlineData($"{APasses}; {BPasses}", "2 1 0", "A worker [FAIL] has no exit code.")]
    [InlineData($"{APasses}; exit|0", "1 1 0", "b [FAIL] never ran.")]
    [InlineData($"{APasses}; finished|b; exit|0", "1 1 0", "b [FAIL] never ran.")]
    [InlineData($"{APasses}; started|b; exit|134", "1 1 0", "b [FAIL] was running when its worker died.")]
    [InlineData($"{APasses}; started|b; passed|b|0|0|b(1); started|b; exit|0", "2 1 0", "b [FAIL] was running when its worker died.")]
    [InlineData($"{APasses}; started|b; overdue|b|60; exit|137", "1 1 0", "b [FAIL] exceeded its limit of 60 s.")]
    [InlineData("", "0 2 0", "a [FAIL] never ran.\nb [FAIL] never ran.")]
    public async Task Each_case_without_a_result_and_each_crash_counts_as_a_failure(string journal, string counts, string errors)
    {
        _folder.Write("S.queue/cases", "1|a|a; 1|b|b");
        _folder.Write("S.queue/1-1.journal", journal);

        (await _folder.CallAsync("tests/Support/Queue/count", "S.queue")).ShouldBe((0, counts, errors));
    }

    [Fact]
    public async Task A_suite_that_has_listed_no_tests_counts_as_a_failure() =>
        (await _folder.CallAsync("tests/Support/Queue/count", "S.queue")).Output.ShouldBe("0 1 0");

    [Fact]
    public Task Parts_have_each_case_once_and_differ_by_no_more_than_the_largest_unit() =>
        Gen.Select(Gen.Int[1, 300].Array[1, 30], Gen.Int[1, 4]).HoldsAsync(count: 8, async sample =>
        {
            var (costs, count) = sample;
            var lines = costs.SelectMany((cost, unit) => "ab".Select(row => $"{cost}{(unit % 2 == 0 ? "?" : "")}|u \\{unit}|{unit}{row}"));
            string[] queues = ["S.queue", "T.queue"];
            var parts = new List<List<string>>();
            for (var part = 1; part <= count; part++)
            {
                Array.ForEach(queues, queue => _folder.Write($"{queue}/cases", string.Join("; ", lines)));
                (await _folder.CallAsync("tests/Support/Queue/keep-part", [$"{part}", $"{count}", .. queues])).Code.ShouldBe(0);
                parts.Add([.. queues.SelectMany(queue => File.ReadLines(_folder.PathOf($"{queue}/cases")).Select(line => $"{line}\t{queue}"))]);
            }

            var all = queues.SelectMany(queue => lines.Select(line => $"{line}|{queue}".Replace('|', '\t')));
            parts.SelectMany(part => part).ShouldBe(all, ignoreOrder: true);
            var units = parts.ConvertAll(part => part.Select(line => line.Split('\t')).DistinctBy(fields => (fields[1], fields[3])).ToList());
            units.Sum(part => part.Count).ShouldBe(queues.Length * costs.Length, "A unit was divided.");
            var sums = units.ConvertAll(part => part.Sum(fields => int.Parse(fields[0].TrimEnd('?'))));
            (sums.Max() - sums.Min()).ShouldBeLessThanOrEqualTo(costs.Max());
        });

    [Fact]
    public async Task Costs_are_recorded_only_for_units_that_have_passed_entirely()
    {
        _folder.Write("costs.tsv", "7?|S|Good; 8|S|Half; 9|S|Other");
        _folder.Write("S.queue/cases", "1|Good|a; 1|Good|b; 1|Half|c; 1|Half|d; 1|Bad|e");
        _folder.Write("S.queue/1-1.journal", $"{APasses}; {BPasses}; passed|c|1|1|c; finished|c; passed|e|1|1|e; failed|e|1|1|e; finished|e");
        _folder.Write("Real.queue/cases", "1|Mission|b");
        _folder.Write("Real.queue/1-1.journal", BPasses);

        (await _folder.CallAsync("tests/Support/Queue/record-costs", ".")).Code.ShouldBe(0);

        _folder.Read("costs.tsv").ShouldBe(QueueFolder.Table("18|Real|Mission; 4|S|Good; 8|S|Half; 9|S|Other"));
    }

    [Theory]
    [InlineData("--all --part", "'' is no part.")]
    [InlineData("--all --part 0/4", "'0/4' is no part.")]
    [InlineData("--all --part 5/4", "'5/4' is no part.")]
    [InlineData("--all --part 1/0", "'1/0' is no part.")]
    [InlineData("--all --part 2", "'2' is no part.")]
    [InlineData("--all --part 1/99999999999999999999", "is no part.")]
    [InlineData("--sample main", "'main' is no commit.")]
    [InlineData("--sample 5ae7fb0b --part 1/2", "is unknown.")]
    [InlineData("--real --system", "is unknown.")]
    public async Task Bad_arguments_get_one_error(string arguments, string error)
    {
        var (code, output, errors) = await _folder.CallAsync("test", arguments.Split(' '));

        (code, output).ShouldBe((2, ""));
        errors.Split('\n').ShouldHaveSingleItem().ShouldContain(error);
    }
}
