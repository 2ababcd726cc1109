using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Manual;

/// <summary>The simulator reads the same table as the steps, so only the manual can show that a rule is wrong.</summary>
public sealed partial class CalendarRuleTests
{
    [Fact]
    public void Each_rule_is_a_row_of_the_manual()
    {
        var page = Link().Replace(File.ReadAllText(Repository.PathOf("docs/tasks/reboots.md")), "$1");
        var rows = page.Split('\n').Select(line => line.Split('|', StringSplitOptions.TrimEntries)).Where(cells => cells.Length == 5);
        var stated = rows.Select(cells => new CalendarRule(cells[1], cells[2].StartsWith("yes"), cells[3].StartsWith("waits")));
        var rules = typeof(CalendarRule).GetProperties().Where(property => property.PropertyType == typeof(CalendarRule));

        rules.Select(property => (CalendarRule)property.GetValue(null)!).ToList().ShouldBeSubsetOf([.. stated]);
        rules.Count().ShouldBe(9);
    }

    [GeneratedRegex(@"\[([^]]+)\]\([^)]+\)")]
    private static partial Regex Link();
}
