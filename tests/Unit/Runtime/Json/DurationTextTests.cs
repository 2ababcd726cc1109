using System.Text.Json.Nodes;
using CsCheck;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Tests.Json;

public sealed class DurationTextTests
{
    private const string Seed = "0000000000000";

    [Theory]
    [InlineData(90, "90s", "1m30s", "1.5m", "90 seconds", "00:01:30", "PT90S", "90000ms")]
    [InlineData(5_400, "1.5h", "1h30m", "1H30M", "1h 30min", " 90m ", "1:30:00")]
    [InlineData(172_800, "2D", "48h", "48:00:00", "2.00:00:00", "P2D", "2\u00A0days")]
    [InlineData(604_800, "1w", "1 week", "P1W", "168:00:00")]
    public void Every_spelling_means_the_same_in_a_workflow(int seconds, params string[] texts)
    {
        texts.ShouldAllBe(text => DurationText.Parse(text) == TimeSpan.FromSeconds(seconds));
        texts.ShouldAllBe(text => Values.To<TimeSpan>(text) == TimeSpan.FromSeconds(seconds));
    }

    [Fact]
    public void Ambiguous_texts_are_refused()
    {
        string[] texts = ["", " ", "30", "1:30", "2M", "P1M", "P", "PT", "1y", "1,5h", "1.000s", "1h30", "30m1h", "-1h", "999999999w"];
        texts.ShouldAllBe(text => DurationText.Parse(text) == null);
    }

    [Theory]
    [InlineData("2", 48 * 60)]
    [InlineData("01:30", 90)]
    public void Literal_without_a_unit_keeps_its_meaning_but_is_not_published_again(string text, int minutes)
    {
        var document = JsonNode.Parse($$"""{"root": {"timeSpan": {"typeName": "TimeSpan", "expression": {"type": "Literal", "value": "{{text}}"} } } }""");

        Values.To<TimeSpan>(text).ShouldBe(TimeSpan.FromMinutes(minutes));
        AmbiguousDurations.In(new(document!.AsObject()), new Dictionary<string, ActivityDescriptor>()).ShouldHaveSingleItem().Path.ShouldBe("root.timeSpan.expression.value");
    }

    [Fact]
    public void Stored_duration_is_read_back() => Gen.Long[0, TimeSpan.TicksPerDay * 10_000].Select(TimeSpan.FromTicks)
        .Sample(time => DurationText.Parse($"{time:c}").ShouldBe(time), seed: Seed, iter: 500);

    [Fact]
    public void No_text_throws_or_is_negative() => Gen.String[Gen.Char["0199wdhmsPT:-. "], 0, 14]
        .Sample(text => DurationText.Parse(text).GetValueOrDefault().ShouldBeGreaterThanOrEqualTo(TimeSpan.Zero), seed: Seed, iter: 2_000);
}
