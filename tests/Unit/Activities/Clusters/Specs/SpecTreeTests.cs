using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SpecTreeTests
{
    [Theory]
    [InlineData("{a: 1, b: -0.5, c: True, d: ~}", """{"a":1,"b":-0.5,"c":true,"d":null}""")]
    [InlineData("{a: '1.10', b: \"no\", c: !!str 010}", """{"a":"1.10","b":"no","c":"010"}""")]
    [InlineData("{a: [1.2.3, 100Mi, 2026-12-24, 12:30, e3], b: {}}", """{"a":["1.2.3","100Mi","2026-12-24","12:30","e3"],"b":{}}""")]
    [InlineData("{a: &x {b: 1}, c: {<<: *x, d: 2}}", """{"a":{"b":1},"c":{"d":2,"b":1}}""")]
    public void Scalars_keep_their_types(string yaml, string json)
    {
        var (tree, faults) = Read(yaml);
        faults.ShouldBeEmpty();
        tree.ToString().ShouldBe(json);
    }

    [Theory]
    [InlineData("1.10")]
    [InlineData("1.0")]
    [InlineData("0644")]
    [InlineData("0x1F")]
    [InlineData("1e3")]
    [InlineData("1_000")]
    [InlineData(".5")]
    [InlineData("12345678901234567890")]
    [InlineData("no")]
    [InlineData("On")]
    public void A_scalar_with_two_readings_is_refused(string text) =>
        Read($"{{image: [{{tag: {text}}}]}}").Faults.ShouldBe(["values.image[0].tag"]);

    private static (SpecTree Tree, List<string> Faults) Read(string yaml)
    {
        var faults = new List<string>();
        var tree = SpecTree.Read(SpecParser.Root(yaml, SpecLimits.OfNewText)!, "values", (path, _, _) => faults.Add(path));
        return (tree, faults);
    }
}
