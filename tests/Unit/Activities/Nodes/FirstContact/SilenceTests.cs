using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Tests.Nodes.FirstContact;

public sealed class SilenceTests
{
    [Theory]
    [InlineData("stopped", "Start it")]
    [InlineData("stopping", "Start it")]
    [InlineData("starting", "Wait until it runs")]
    [InlineData("rebooting", "Wait until it runs")]
    [InlineData("resetting", "Wait until it runs")]
    [InlineData("migrating", "Wait until it runs")]
    [InlineData("error", "Check it")]
    public void The_advice_fits_the_state_of_the_instance(string state, string advice)
    {
        var silence = new Silence(System.Text.Json.JsonSerializer.Deserialize<InstanceState>($"\"{state}\"", ExoscaleJson.Options), null, 80, null);

        silence.Describe().ShouldBe($"Its instance is {state}.");
        silence.Cause(new(), hasAnswered: true).ShouldStartWith(advice);
    }
}
