using Masterplan.Activities.Cloud;
using Masterplan.Exoscale.Iam;

namespace Masterplan.Activities.Tests.Cloud;

public sealed class VolumePolicyTests
{
    [Theory]
    [InlineData("'", "\"", true)]
    [InlineData(", ", ",\n", true)]
    [InlineData("ch-gva-2", "ch-gva-3", false)]
    [InlineData("&&", "||", false)]
    [InlineData("zone == 'ch-gva-2' && ", "", false)]
    public void Only_formatting_may_differ(string written, string found, bool isSame)
    {
        var desired = VolumePolicy.Of("ch-gva-2");
        var rules = desired.Services!["compute"].Rules!.Select(rule => rule with { Expression = rule.Expression.Replace(written, found) });
        var actual = new IamPolicy("deny", new Dictionary<string, IamServicePolicy> { ["compute"] = new("rules", [.. rules]) });

        VolumePolicy.AreSame(actual, desired).ShouldBe(isSame);
    }
}
