using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;

namespace Masterplan.Activities.Tests.Health;

public sealed class CheckVerdictTests
{
    private static readonly PrometheusCheckSpec Query = new() { Name = "errors", Min = "0", Max = "0.01" };

    [Theory]
    [InlineData(0, "", 204, true)]
    [InlineData(0, "", 302, false)]
    [InlineData(401, "", 401, true)]
    [InlineData(401, "", 200, false)]
    [InlineData(0, "ok", 200, true)]
    [InlineData(0, "OK", 200, false)]
    public void An_answer_needs_its_status_and_its_text(int wanted, string contains, int status, bool passes) =>
        (CheckVerdict.Of(new HttpCheckSpec { Status = wanted, Contains = contains }, status, "all ok") is null).ShouldBe(passes);

    [Theory]
    [InlineData("vector", """[{"metric":{},"value":[1,"0"]},{"metric":{},"value":[1,"1e-2"]}]""", null, false)]
    [InlineData("scalar", """[1,"0.005"]""", null, false)]
    [InlineData("vector", """[{"metric":{},"value":[1,"0"]},{"metric":{"pod":"b"},"value":[1,"0.5"]}]""", "{pod=b} is 0.5, above 0.01", false)]
    [InlineData("scalar", """[1,"-1"]""", "below 0", false)]
    [InlineData("vector", "[]", "no data", true)]
    [InlineData("vector", """[{"metric":{},"value":[1,"NaN"]}]""", "'NaN'", true)]
    [InlineData("vector", "[7]", "no finite number", true)]
    [InlineData("matrix", """[{"values":[]}]""", "instant vector", true)]
    public void Every_series_must_be_a_number_within_the_limits(string type, string result, string? text, bool isMissing)
    {
        var problem = CheckVerdict.Of(Query, 200, $$"""{"status":"success","data":{"resultType":"{{type}}","result":{{result}} } }""", text => text);

        (problem is null, problem?.IsUnknown == true).ShouldBe((text is null, isMissing));
        problem?.Text.ShouldContain(text!);
    }

    [Theory]
    [InlineData(400, """{"status":"error","error":"parse error"}""", "parse error")]
    [InlineData(200, "<html>Sign in</html>", "no result of Prometheus")]
    [InlineData(503, "", "status 503")]
    public void Another_answer_is_missing_data(int status, string body, string text)
    {
        var problem = CheckVerdict.Of(Query, status, body, text => text).ShouldNotBeNull();

        problem.IsUnknown.ShouldBeTrue();
        problem.Text.ShouldContain(text);
    }
}
