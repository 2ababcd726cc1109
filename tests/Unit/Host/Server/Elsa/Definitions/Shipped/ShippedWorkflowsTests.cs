using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions.Shipped;

/// <summary>Each test has a workflow of its own, whose versions differ in their description.</summary>
public sealed class ShippedWorkflowsTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly string _id = $"flow-{Guid.NewGuid():n}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowDefinitions Definitions => shared.Server.Services.GetRequiredService<IWorkflowDefinitions>();

    [Fact]
    public async Task A_release_replaces_a_workflow_that_nobody_edited()
    {
        await StartAsync("1.0", "first");
        await StartAsync("1.0", "first");
        var host = await StartAsync("2.0", "second");

        (await HistoryAsync()).ShouldBe(["first", "second (published) (latest)"]);
        (await host.OfferedAsync()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("""{"designer":{"position":{"x":1,"y":2}}}""", false)]
    [InlineData("""{"description":"A note"}""", true)]
    public async Task A_draft_that_only_moves_a_step_is_no_edit(string metadata, bool isEdit)
    {
        await StartAsync("1.0", "first");
        var draft = Document("first");
        draft["root"]!["metadata"] = JsonNode.Parse(metadata);
        await Definitions.SaveAsync(draft, Token);

        await StartAsync("2.0", "second");

        (await HistoryAsync())[^1].ShouldBe(isEdit ? "second" : "second (published) (latest)");
    }

    [Fact]
    public async Task A_draft_is_no_edit_because_Studio_has_dropped_the_mark_of_a_read_only_workflow()
    {
        var shipped = Document("first");
        shipped["isReadonly"] = true;
        await Host("1.0", shipped).ProvideAsync(Token);
        await Definitions.SaveAsync(Document("first"), Token);

        await StartAsync("2.0", "second");

        (await HistoryAsync())[^1].ShouldBe("second (published) (latest)");
    }

    [Theory]
    [InlineData("published", "first", "mine (published) (latest)", "second")]
    [InlineData("draft", "first (published)", "mine (latest)", "second")]
    [InlineData("retracted", "first (latest)", "second")]
    public async Task A_release_stores_its_version_beside_an_edit(string edit, params string[] history)
    {
        await StartAsync("1.0", "first");
        await EditAsync(edit);
        (await Host("2.0", "second").OfferedAsync()).ShouldBe([_id]);

        await StartAsync("2.0", "second");
        var host = await StartAsync("2.0", "second");

        (await HistoryAsync()).ShouldBe(history);
        (await host.OfferedAsync()).ShouldBe([_id]);
        (await host.CompareAsync(_id)).Edit.ShouldBe(Enum.Parse<WorkflowEdit>(edit, ignoreCase: true));
    }

    [Theory]
    [InlineData("published")]
    [InlineData("draft")]
    [InlineData("retracted")]
    public async Task A_release_that_did_not_change_the_workflow_has_nothing_to_offer(string edit)
    {
        await StartAsync("1.0", "first");
        await EditAsync(edit);
        var history = await HistoryAsync();

        var host = await StartAsync("2.0", "first");

        (await HistoryAsync()).ShouldBe(history);
        (await host.OfferedAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Keeping_ends_the_notice_until_the_next_change()
    {
        await StartAsync("1.0", "first");
        await EditAsync("published");
        await (await StartAsync("2.0", "second")).KeepAsync(_id, Token);

        (await (await StartAsync("2.0", "second")).OfferedAsync()).ShouldBeEmpty();
        (await (await StartAsync("3.0", "second")).OfferedAsync()).ShouldBeEmpty();
        (await (await StartAsync("4.0", "third")).OfferedAsync()).ShouldBe([_id]);
        (await HistoryAsync()).ShouldBe(["first", "mine (published) (latest)", "second", "third"]);
    }

    [Theory]
    [InlineData("published")]
    [InlineData("draft")]
    public async Task Taking_keeps_the_edit_in_the_history_and_later_releases_publish_again(string edit)
    {
        await StartAsync("1.0", "first");
        await EditAsync(edit);
        var host = await StartAsync("2.0", "second");

        await host.TakeAsync(_id, Token);
        (await HistoryAsync()).ShouldBe(["first", "mine", "second (published) (latest)"]);
        (await host.OfferedAsync()).ShouldBeEmpty();

        await StartAsync("3.0", "third");
        (await HistoryAsync())[^1].ShouldBe("third (published) (latest)");
    }

    [Fact]
    public async Task A_user_can_go_on_editing_while_a_version_is_offered()
    {
        await StartAsync("1.0", "first");
        await EditAsync("published");
        var host = await StartAsync("2.0", "second");

        await Definitions.SaveAsync(Document("mine again"), Token);
        await Definitions.PublishAsync(_id, Token);

        (await HistoryAsync()).ShouldBe(["first", "mine", "second", "mine again (published) (latest)"]);
        (await host.OfferedAsync()).ShouldBe([_id]);
    }

    [Fact]
    public async Task Going_back_to_an_earlier_shipped_version_is_an_edit()
    {
        await StartAsync("1.0", "first");
        await StartAsync("2.0", "second");
        await Definitions.RevertAsync(_id, 1, Token);
        await Definitions.PublishAsync(_id, Token);

        (await (await StartAsync("3.0", "third")).OfferedAsync()).ShouldBe([_id]);
        (await HistoryAsync()).ShouldContain("first (published) (latest)");
    }

    [Theory]
    [InlineData("2.0")]
    [InlineData("1.0")]
    public async Task Two_builds_on_one_database_do_not_publish_back_and_forth(string later)
    {
        for (var round = 0; round < 3; round++)
        {
            (await (await StartAsync("1.0", "first")).OfferedAsync()).ShouldBeEmpty();
            await StartAsync(later, "second");
        }

        (await HistoryAsync()).ShouldBe(["first", "second (published) (latest)"]);
    }

    [Fact]
    public async Task An_older_release_that_comes_late_publishes_nothing()
    {
        await StartAsync("2.0", "second");
        await StartAsync("1.0", "first");

        (await HistoryAsync()).ShouldBe(["second (published) (latest)"]);
    }

    [Fact]
    public async Task Hosts_that_start_at_once_publish_once()
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() => StartAsync("1.0", "first"), Token)));

        (await HistoryAsync()).ShouldBe(["first (published) (latest)"]);
    }

    [Fact]
    public async Task A_workflow_of_the_user_keeps_its_id_when_a_release_brings_the_same_id()
    {
        await EditAsync("published");

        (await (await StartAsync("1.0", "first")).OfferedAsync()).ShouldBe([_id]);
        (await HistoryAsync()).ShouldBe(["mine (published) (latest)", "first"]);
    }

    [Fact]
    public async Task A_deleted_workflow_returns()
    {
        await StartAsync("1.0", "first");
        await Definitions.DeleteAsync(_id, cancellationToken: Token);
        await StartAsync("1.0", "first");

        (await HistoryAsync()).ShouldBe(["first (published) (latest)"]);
    }

    [Fact]
    public async Task A_workflow_whose_path_is_taken_does_not_stop_the_host_and_is_published_once_the_path_is_free()
    {
        var document = Document("first");
        document["root"] = JsonNode.Parse($$"""
            { "id": "Request", "type": "Elsa.HttpEndpoint", "version": 1, "customProperties": { "canStartWorkflow": true },
              "path": { "typeName": "String", "expression": { "type": "Literal", "value": "{{_id}}" } } }
            """);
        var host = Host("1.0", document);
        document["definitionId"] = $"other-{_id}";
        await Definitions.ImportAsync(document.ToJsonString(), Token);

        await host.ProvideAsync(Token);
        (await HistoryAsync()).ShouldBeEmpty();

        await Definitions.RetractAsync($"other-{_id}", Token);
        await host.ProvideAsync(Token);
        (await HistoryAsync()).ShouldBe(["first (published) (latest)"]);
    }

    [Fact]
    public async Task An_edit_and_a_draft_survive_two_releases_and_the_draft_stays_unpublished()
    {
        await Host("1.0", Draw("a b c d")).ProvideAsync(Token);
        await Definitions.ImportAsync(Draw("a=1 b c d").ToJsonString(), Token);
        await Definitions.SaveAsync(Draw("a=1 b=2 c d"), Token);

        foreach (var host in new[] { Host("2.0", Draw("a b c=3 d")), Host("3.0", Draw("a b c=4")) })
        {
            await host.ProvideAsync(Token);
            (await host.DifferenceAsync(_id, new())).CanMerge.ShouldBeTrue();
            await host.MergeAsync(_id, Token);
            var history = await HistoryAsync();
            await host.MergeAsync(_id, Token);
            await host.ProvideAsync(Token);
            (await HistoryAsync()).ShouldBe(history);
            (await host.OfferedAsync()).ShouldBeEmpty();
        }

        (await TextsAsync(VersionOptions.Published), await TextsAsync(VersionOptions.Latest)).ShouldBe(("104", "124"));
    }

    [Theory]
    [InlineData("published", "a b=1", "a b=2", "Step 'b': You set")]
    [InlineData("draft", "a b=1", "a b=2", "Step 'b' in your draft")]
    [InlineData("retracted", "a=1 b", "a b=2", "It is retracted")]
    [InlineData("published", "a=variables.Ful b", "a b $Full", "The merged version")]
    public async Task A_refused_merge_changes_nothing(string edit, string yours, string shipped, string reason)
    {
        await Host("1.0", Draw("a b")).ProvideAsync(Token);
        await Definitions.SaveAsync(Draw(yours), Token);
        if (edit != "draft")
            await Definitions.PublishAsync(_id, Token);
        if (edit == "retracted")
            await Definitions.RetractAsync(_id, Token);
        var host = Host("2.0", Draw(shipped));
        var history = await HistoryAsync();

        (await Should.ThrowAsync<ConfigurationException>(() => host.MergeAsync(_id, Token))).Message.ShouldContain(reason);

        (await HistoryAsync()).ShouldBe(history);
        (await host.OfferedAsync()).ShouldBe([_id]);
    }

    [Fact]
    public async Task An_edit_from_Git_that_a_new_database_got_first_is_merged_after_a_keep()
    {
        await Definitions.ImportAsync(Draw("a=1 b").ToJsonString(), Token);
        await Host("1.0", Draw("a b")).KeepAsync(_id, Token);
        var host = Host("2.0", Draw("a b=2"));
        await host.KeepAsync(_id, Token);

        await host.MergeAsync(_id, Token);

        (await TextsAsync(VersionOptions.Published)).ShouldBe("12");
    }

    private JsonObject Draw(string drawing) => WorkflowMergeTests.Draw(drawing, _id);

    private async Task<string> TextsAsync(VersionOptions version)
    {
        var steps = DefinitionNodes.All((await Definitions.FindAsync(_id, version, Token))!.Document["root"]);
        return string.Concat(steps.Select(step => step["text"]?["expression"]!["value"]));
    }

    private JsonObject Document(string description) => new()
    {
        ["definitionId"] = _id,
        ["description"] = description,
        ["root"] = new JsonObject { ["id"] = "Root", ["type"] = "Elsa.Sequence", ["version"] = 1 },
    };

    private ShippedWorkflows Host(string release, string description) => Host(release, Document(description));

    private ShippedWorkflows Host(string release, JsonObject document)
    {
        var workflow = new ShippedWorkflow(_id, document.ToJsonString());
        return ActivatorUtilities.CreateInstance<ShippedWorkflows>(shared.Server.Services, new Release(new(release), () => [workflow]));
    }

    private async Task<ShippedWorkflows> StartAsync(string release, string description)
    {
        var host = Host(release, description);
        await host.ProvideAsync(Token);
        return host;
    }

    private Task<WorkflowDefinition> EditAsync(string edit) => edit switch
    {
        "published" => Definitions.ImportAsync(Document("mine").ToJsonString(), Token),
        "draft" => Definitions.SaveAsync(Document("mine"), Token),
        _ => Definitions.RetractAsync(_id, Token),
    };

    private async Task<List<string>> HistoryAsync() =>
    [
        .. from version in await Definitions.VersionsAsync(_id, Token)
           orderby version.Version
           select $"{version.Description}{(version.IsPublished ? " (published)" : "")}{(version.IsLatest ? " (latest)" : "")}",
    ];
}
