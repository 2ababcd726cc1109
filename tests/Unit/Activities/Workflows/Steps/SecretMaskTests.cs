using System.Text;
using CsCheck;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Workflows.Steps;

public sealed class SecretMaskTests
{
    private static readonly string Token = new Random(1).GetString("ABCDEFGHJKLMNOPQRSTUVWXYZ23456789+/=", 300);
    private static readonly SecretMask Mask = new([Token], "***");

    [Fact]
    public void Any_long_part_of_any_encoding_is_hidden()
    {
        string[] forms = [Token, Uri.EscapeDataString(Token), Convert.ToBase64String(Encoding.UTF8.GetBytes(Token))];
        Gen.Select(Gen.OneOf<string>(forms), Gen.Int[0, 150], Gen.Int[16, 150]).Sample(
            (form, start, length) => Mask.Hide($"denied: {form.Substring(start, length)}…").ShouldBe("denied: ***…"), seed: "0000000000000", iter: 300);
    }

    [Theory]
    [InlineData("""{"status":"error","error":"QUOTE"}""")]
    [InlineData("""{"data":{"resultType":"vector","result":[{"metric":{"a":"QUOTE"},"value":[0,"0"]}]}}""")]
    [InlineData("""{"data":{"resultType":"scalar","result":[0,"QUOTE"]}}""")]
    public void Every_quote_of_prometheus_is_hidden_before_it_is_cut(string answer)
    {
        var body = answer.Replace("QUOTE", new string('x', 190) + Token.Replace("/", @"\/"));

        CheckVerdict.Of(new PrometheusCheckSpec { Min = "1" }, 200, body, Mask.Hide)!.Text.ShouldContain("x***");
    }

    [Fact]
    public void Log_line_loses_the_query_of_an_address() =>
        ErrorLines.Clean("failed: https://example.org/a?sig=abc now").ShouldBe("failed: https://example.org/a?*** now");
}
