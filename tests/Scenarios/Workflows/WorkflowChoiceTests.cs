using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Workflows;

public sealed class WorkflowChoiceTests
{
    private const string Workflow = "cluster-teardown";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("take", "none")]
    [InlineData("keep", "published")]
    public async Task Status_names_the_new_version_until_the_user_chooses(string choice, string edit)
    {
        await using var stage = new Stage();
        await EditAsync(stage);
        (await stage.RunAsync("status")).ShouldSucceed().Errors.ShouldContain($"workflows diff {Workflow}");
        await stage.BootstrapAsync();

        (await stage.RunAsync("status")).ShouldSucceed().Output.ShouldContain($"\"workflowUpdates\":[\"{Workflow}\"]");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["workflowUpdates"].ShouldContain(Workflow);
        (await stage.RunAsync("workflows", "diff", Workflow)).ShouldSucceed().Summary["parts"].ShouldContain("\"yours\":\"Mine\"");
        (await stage.RunAsync("workflows", choice, "unknown")).ShouldExitWith(2);

        (await stage.RunAsync("workflows", choice, Workflow)).ShouldSucceed().Summary["edit"].ShouldBe(edit);
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["workflowUpdates"].ShouldBe("[]");
        (await stage.RunAsync("audit")).ShouldSucceed().Output.ShouldContain($"workflow: {Workflow}");
    }

    private static async Task EditAsync(Stage stage)
    {
        Directory.CreateDirectory(stage.Data);
        await using var records = stage.Records;
        var file = Repository.PathOf("tests", "Released", "Workflows", "a1644880", $"{Workflow}.json");
        var document = (await records.Definitions.ImportAsync(await File.ReadAllTextAsync(file, Token), Token)).Document;
        document["name"] = "Mine";
        await records.Definitions.ImportAsync(document.ToJsonString(), Token);
    }
}
