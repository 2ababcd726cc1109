using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class ReferenceChecksTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("Elsa.SendHttpRequest", "content", "${input:Text} ${secret:a}", null)]
    [InlineData("Elsa.FlowSendHttpRequest", "content", "${input:Txt}", "declares no input 'Txt'")]
    [InlineData("Elsa.SendHttpRequest", "content", "${inputs.Text}", "is misspelt")]
    [InlineData("Elsa.WriteHttpResponse", "content", "${secret:a}", "no secret is sent")]
    [InlineData("Masterplan.Notify", "subject", "${input:Text}", null)]
    [InlineData("Masterplan.Notify", "subject", "${secret:a}", "people would see")]
    [InlineData("Elsa.SetName", "value", "${input:Text}", null)]
    [InlineData("Masterplan.DrainNode", "node", "${input:Txt}", "declares no input 'Txt'")]
    [InlineData("Masterplan.DrainNode", "node", "${secret:a}", "people would see")]
    [InlineData("Elsa.HttpEndpoint", "path", "${input:Text}", "takes no references")]
    [InlineData("Elsa.RunJavaScript", "script", "`${input.Text}`", null)]
    public void Publishing_warns_of_a_reference_that_would_get_no_value(string type, string input, string text, string? warning)
    {
        var document = JsonNode.Parse("""{"definitionId": "mine", "inputs": [{"name": "Text"}]}""")!.AsObject();
        document["root"] = Activity(type, "Work", (input, Literal(text)));

        var warnings = shared.Server.Services.GetRequiredService<VersionChecks>().Warnings(document).Texts();

        warnings.Count(one => one.Contains(warning ?? "In the step")).ShouldBe(warning is null ? 0 : 1);
    }
}
