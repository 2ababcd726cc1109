using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands;
using Masterplan.Operations.Catalog;

namespace Masterplan.Host.Tests.Commands;

public sealed class EmptyValuesTests
{
    [Theory]
    [InlineData("undelete|demo|--namespace|shop|--object|", "--object")]
    [InlineData("rotate|demo|--leak| ", "--leak")]
    [InlineData("status|", "<name>")]
    [InlineData("--data||status", "--data")]
    [InlineData("runs|cancel|", "<id>")]
    public void An_empty_option_or_argument_is_refused(string words, string name) =>
        Should.Throw<ConfigurationException>(() => Check(words)).Message.ShouldContain(name);

    [Fact]
    public void A_remote_command_may_have_an_empty_word() => Check("ssh|demo|worker-1|--|grep||file");

    [Theory]
    [InlineData("object-undelete", "Objects", "")]
    [InlineData("object-undelete", "Objects", " , ")]
    [InlineData("cluster-rotation", "Leak", "")]
    [InlineData("worker-remove", "Nodes", " ")]
    [InlineData("cluster-restore", "Backup", "")]
    [InlineData("os-maintenance", "Cluster", "")]
    public void An_empty_selection_in_a_request_is_refused(string workflow, string name, string text)
    {
        var declared = new JsonArray(new JsonObject { ["name"] = name, ["type"] = "String" });
        var request = new JsonObject { [name] = text };

        Should.Throw<ConfigurationException>(() => RunInputReader.Read(Operation.Find(workflow)!, declared, request))
            .Message.ShouldContain("It is empty");
    }

    private static void Check(string words) => EmptyValues.Refuse(RootCommandFactory.Create().Parse(words.Split('|')).RootCommandResult);
}
