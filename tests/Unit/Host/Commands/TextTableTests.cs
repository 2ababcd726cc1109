using Masterplan.Host.Commands;

namespace Masterplan.Host.Tests.Commands;

public sealed class TextTableTests
{
    [Fact]
    public void A_table_that_fits_has_one_line_a_row() =>
        new TextTable(["ID", "STATUS"], [["1", "under way"], ["234", ""]]).Lines(80).ShouldBe(["ID   STATUS", "1    under way", "234"]);

    [Fact]
    public void A_narrow_terminal_wraps_between_words() =>
        new TextTable(["ID", "STATUS"], [["1", "nothing to do"]]).Lines(12).ShouldBe(["ID  STATUS", "1   nothing", "    to do"]);

    [Fact]
    public void Rows_become_blocks_if_their_words_do_not_fit_side_by_side() =>
        new TextTable(["ID", "WORKFLOW"], [["12345678", "os-maintenance"], ["9", ""]]).Lines(23)
            .ShouldBe(["ID        12345678", "WORKFLOW  os-maintenance", "", "ID        9"]);

    [Fact]
    public void Rows_become_blocks_if_most_would_need_three_lines() =>
        new TextTable(["RUN", "WHAT"], [["123456789012", "Store own keys"]]).Lines(20)
            .ShouldBe(["RUN   123456789012", "WHAT  Store own keys"]);

    [Fact]
    public void No_word_is_broken_or_lost_at_80_columns()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            var columns = Enumerable.Range(0, random.Next(1, 8)).Select(column => $"C{column}").ToList();
            var rows = Enumerable.Range(0, 3).Select(_ => columns.ConvertAll(_ => Sentence(random))).ToList();

            var lines = new TextTable(columns, rows).Lines(80).ToList();

            lines.ShouldAllBe(line => line.Length <= 80);
            Words(lines).Where(word => !columns.Contains(word)).Order().ShouldBe(Words(rows.SelectMany(row => row)).Order());
        }
    }

    private static string Sentence(Random random) =>
        string.Join(' ', Enumerable.Range(0, random.Next(4)).Select(_ => new string('w', random.Next(1, 25))));

    private static IEnumerable<string> Words(IEnumerable<string> texts) =>
        texts.SelectMany(text => text.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
