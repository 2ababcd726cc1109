using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Workflows;

public sealed class WorkflowFolderTests
{
    private const string Definition = """
        {"definitionId": "../hello", "name": "Hello", "root": {"id": "say", "type": "Elsa.WriteLine",
         "text": {"typeName": "String", "expression": {"type": "Literal", "value": "morning"}}}}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_folder_is_applied_to_a_data_folder_and_exported_and_changed_through_its_server()
    {
        await using var stage = new Stage();
        var folder = Directory.CreateDirectory(stage.Data + "-git").FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "own.json"), Definition, Token);
        ChangeOf(await stage.RunAsync("workflows", "check", folder)).ShouldBe("new");
        ChangeOf(await stage.RunAsync("workflows", "apply", folder)).ShouldBe("new");
        (await stage.RunAsync("keys", "add", "hook", "--workflow", "hello")).ShouldSucceed();
        (await stage.RunAsync("keys")).Output.ShouldContain("hook  Operator  ../hello");

        var remote = await stage.ServeAsync(Token, "admin");
        (await remote.RunAsync("workflows", "export", folder)).Summary["file"].ShouldBe("own.json");
        Directory.Delete(folder, recursive: true);
        ChangeOf(await remote.RunAsync("workflows", "export", folder)).ShouldBe("new");
        ChangeOf(await remote.RunAsync("workflows", "apply", folder)).ShouldBe("unchanged");

        var file = Directory.GetFiles(folder).ShouldHaveSingleItem();
        var text = await File.ReadAllTextAsync(file, Token);
        await File.WriteAllTextAsync(file, text.Replace("morning", "evening"), Token);
        ChangeOf(await remote.RunAsync("workflows", "apply", folder, "--dry-run")).ShouldBe("changed");
        ChangeOf(await remote.RunAsync("workflows", "apply", folder)).ShouldBe("changed");
        ChangeOf(await remote.RunAsync("workflows", "export", folder)).ShouldBe("unchanged");
    }

    [Fact]
    public async Task Exports_are_named_after_their_workflows_and_an_earlier_file_keeps_its_name()
    {
        await using var stage = new Stage();
        var folder = Directory.CreateDirectory(stage.Data + "-git");
        string[] ids = ["5fee1fdf757c24f1", "6fee1fdf757c24f1", "7fee1fdf757c24f1"];
        foreach (var id in ids)
            await File.WriteAllTextAsync($"{folder}/{id}.json", Definition.Replace("../hello", id), Token);
        (await stage.RunAsync("workflows", "apply", folder.FullName)).ShouldSucceed();
        Array.ForEach(ids[1..], id => File.Delete($"{folder}/{id}.json"));

        (await stage.RunAsync("workflows", "export", folder.FullName)).ShouldSucceed();
        (await stage.RunAsync("workflows", "export", folder.FullName)).ShouldSucceed();

        folder.GetFiles().Select(file => file.Name).ShouldBe([$"{ids[0]}.json", "hello.json", "hello-2.json"], ignoreOrder: true);
    }

    [Fact]
    public async Task Workflow_or_file_on_one_side_is_named_and_pruned()
    {
        await using var stage = new Stage();
        var folder = Directory.CreateDirectory(stage.Data + "-git");
        Task WriteAsync(string id) => File.WriteAllTextAsync($"{folder}/{id}.json", Definition.Replace("../hello", id), Token);
        await Task.WhenAll(WriteAsync("kept"), WriteAsync("old"));
        (await stage.RunAsync("workflows", "apply", folder.FullName)).ShouldSucceed();
        File.Delete($"{folder}/old.json");

        var named = await stage.RunAsync("workflows", "apply", folder.FullName);
        ChangeOf(named).ShouldBe("unchanged");
        named.Errors.ShouldContain("The workflow 'old' has no file here");
        (await stage.RunPlainAsync("workflows", "apply", folder.FullName, "--prune")).Output.ShouldContain("1 unchanged; 1 deleted.");

        await WriteAsync("old");
        await File.WriteAllTextAsync($"{folder}/old.results.yaml", "results: []", Token);
        (await stage.RunAsync("workflows", "export", folder.FullName)).Errors.ShouldContain("old.json: The workflow 'old' is not published");
        folder.GetFiles().Length.ShouldBe(3);
        (await stage.RunAsync("workflows", "export", folder.FullName, "--prune")).Summary["change"].ShouldBe("deleted");
        folder.GetFiles().ShouldHaveSingleItem().Name.ShouldBe("kept.json");
    }

    private static string ChangeOf(Ended command) =>
        command.ShouldSucceed().Lines.ShouldHaveSingleItem()["change"];
}
