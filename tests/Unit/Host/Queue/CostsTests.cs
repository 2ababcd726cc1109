using CsCheck;
using Masterplan.Tests.Queue;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Queue;

public sealed class CostsTests
{
    [Fact]
    public void The_committed_costs_can_be_read() => Should.NotThrow(() => Costs.Parse(File.ReadLines(Repository.PathOf("tests", "costs.tsv"))));

    [Fact]
    public Task A_written_cost_is_found_again() =>
        Gen.Select(Gen.Int[0, 99_999], Gen.Bool, Gen.String.Select(Journal.OneField)).HoldsAsync(count: 200, sample =>
        {
            var (tenths, isEstimate, unit) = sample;
            var cost = new Cost(tenths / 10m, isEstimate);

            var costs = Costs.Parse([$"{cost}\tSuite\t{unit}"]);

            costs.Find("Suite", unit).ShouldBe(cost);
            costs.Find("Other", unit).ShouldBeNull();
        }, sample => $"{sample}");

    [Fact]
    public Task Any_line_is_read_or_refused_with_its_number() => Gen.String[Gen.Char["19.?-e \t\t\t"], 0, 12].HoldsAsync(count: 500, line =>
    {
        var failure = Record.Exception(() => Costs.Parse(["1\tSuite\tUnit", line]));

        if (failure is null)
            line.ShouldMatch(@"^[0-9.]+\??\t[^\t]*\t[^\t]*$");
        else
            failure.ShouldBeOfType<FormatException>().Message.ShouldStartWith("Line 2 ");
    }, line => line);
}
