using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Apply;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Host.Tests.Operations.Clusters.Apply;

public sealed class PlanFilesTests
{
    private static readonly ReviewedPlan Plan = new("demo", "exoscale", null, "workers: {}", ["A loss."], []);

    private readonly PlanFiles _files = OfNewKeyRing();

    private string Text => field ??= _files.Write(Plan, ["Lost for good: 'é' <1>"]);

    [Fact]
    public void A_mutated_file_is_refused_or_means_the_same()
    {
        string[] pieces = ["", "\"", "null", "{", "]", "9", "A", "\\ud800", "\0", " ", ","];
        var (random, refused) = (new Random(72), 0);
        for (var round = 0; round < 500; round++)
        {
            var place = random.Next(Text.Length - 4);
            var mutated = Text.Remove(place, random.Next(4)).Insert(place, pieces[random.Next(pieces.Length)]);
            try
            {
                _files.Read(mutated).Losses.ShouldBe(Plan.Losses);
            }
            catch (ConfigurationException)
            {
                refused++;
            }
        }

        refused.ShouldBeInRange(400, 499);
    }

    [Fact]
    public void Other_line_ends_do_not_matter() =>
        _files.Read(Text.ReplaceLineEndings("\r\n")).Spec.ShouldBe(Plan.Spec);

    [Fact]
    public void Another_installation_refuses_it() =>
        Should.Throw<ConfigurationException>(() => OfNewKeyRing().Read(Text)).Message.ShouldContain("another installation");

    [Theory]
    [InlineData("null", "damaged")]
    [InlineData("workers: {}", "not a saved plan")]
    [InlineData("""{"masterplanPlan": 1, "seal": ""}""", "damaged")]
    [InlineData("""{"masterplanPlan": 2}""", "newer release")]
    public void The_refusal_says_why(string text, string why) =>
        Should.Throw<ConfigurationException>(() => _files.Read(text)).Message.ShouldContain(why);

    private static PlanFiles OfNewKeyRing() => new(new EphemeralDataProtectionProvider().CreateProtector("test"));
}
