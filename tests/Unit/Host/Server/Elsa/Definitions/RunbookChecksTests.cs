using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class RunbookChecksTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("ListNodes", "nodes", "worker-1", "no input 'nodes'")]
    [InlineData("ListNodes", "role", "workers", "one of worker, master, any")]
    [InlineData("ListNodes", "deadline", "300", "has no unit")]
    [InlineData("ForEachNode", "role", "worker", "body is empty")]
    [InlineData("RunCommand", "command", "echo \"${input:Nope}\"", "no input 'Nope'")]
    [InlineData("RunCommand", "command", "echo \"${secrets:db}\"", "misspelt")]
    [InlineData("RunCommand", "command", "echo '${secret:db}'", "single quotes")]
    [InlineData("ApplyObjects", "manifest", "a: [", "not valid YAML")]
    [InlineData("RunOperation", "operation", "worker-replace", "this loop's lock")]
    [InlineData("SetPoolSize", "workers", "2", "this loop's lock")]
    [InlineData("ForEachCluster", "names", "prod-*", "body is empty")]
    [InlineData("RunCommand", "command", "echo \"${output:Each.Error.text}\"", "has no fields")]
    [InlineData("RunCommand", "command", "echo '${output:Each.Error}'", "single quotes")]
    [InlineData("Notify", "subject", "${output:Work.Error}", "does not run before")]
    public void A_mistake_in_the_file_prevents_publishing(string type, string input, string value, string fault) =>
        FaultsOf(Step(type, input, value)).ShouldHaveSingleItem().ShouldContain(fault);

    [Theory]
    [InlineData("DrainNode", "node", "", true)]
    [InlineData("RebootNode", "node", "", true)]
    [InlineData("AcquireDisruptionLock", "purpose", "reading", true)]
    [InlineData("RunCommand", "command", "df && sudo reboot", true)]
    [InlineData("RunCommand", "command", "df\nsystemctl --no-block restart kubelet", true)]
    [InlineData("RunCommand", "command", "last reboot | grep -E 'a|shutdown now'; systemctl status kubelet", false)]
    [InlineData("Notify", "subject", "Full", false)]
    public void A_loop_that_only_reads_refuses_obvious_changes(string type, string input, string value, bool isRefused)
    {
        FaultsOf(Step(type, input, value)).ShouldBeEmpty();
        FaultsOf(Step(type, input, value), onlyReads: true).Exists(fault => fault.Contains("only reads")).ShouldBe(isRefused);
    }

    [Fact]
    public void Quotes_and_defaults_of_the_shell_are_no_mistakes() =>
        FaultsOf(Step("RunCommand", "command", "echo \"it's ${input:Text}, isn't it\" ${input:-a} 'b' ${output:1}")).ShouldBeEmpty();

    [Fact]
    public void A_callers_value_is_never_the_command() =>
        FaultsOf(Step("RunCommand", "command", "Text", "Input")).ShouldHaveSingleItem().ShouldContain("must be plain text");

    [Fact]
    public void An_open_endpoint_starts_no_command()
    {
        const string Endpoint = """
            {"id": "In", "type": "Elsa.HttpEndpoint", "customProperties": {"canStartWorkflow": true},
             "path": {"expression": {"type": "Literal", "value": "open"}},
             "authorize": {"expression": {"type": "Literal", "value": false}}},
            """;

        FaultsOf(Step("RunCommand", "command", "true"), Endpoint).ShouldContain(fault => fault.Contains("Anybody"));
    }

    private static JsonObject Step(string type, string input, string value, string syntax = "Literal") => new()
    {
        ["id"] = "Work",
        ["type"] = $"Masterplan.{type}",
        [input] = new JsonObject { ["expression"] = new JsonObject { ["type"] = syntax, ["value"] = value } },
    };

    private List<string> FaultsOf(JsonObject body, string before = "", bool onlyReads = false)
    {
        var definition = $$"""
            {"definitionId": "mine", "inputs": [{"name": "Text", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{{before}}
              {"id": "Each", "type": "Masterplan.ForEachNode", "body": {{body}},
               "onlyRead": {"expression": {"type": "Literal", "value": "{{onlyReads}}"} },
               "cluster": {"expression": {"type": "Literal", "value": "demo"} } }]} }
            """;
        var faults = shared.Server.Services.GetRequiredService<IWorkflowDefinitions>().Validate(definition);
        return [.. faults.Select(fault => fault.Message)];
    }
}
