using System.Text.Json.Nodes;
using CsCheck;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions.Files;

public sealed class WorkflowSyncTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private WorkflowSync Sync => Get<WorkflowSync>();

    private IWorkflowDefinitions Definitions => Get<IWorkflowDefinitions>();

    [Fact]
    public void The_stable_form_keeps_the_meaning_of_every_shipped_workflow()
    {
        foreach (var shipped in Release.OfProgram().Workflows)
        {
            var text = Get<StableForm>().Of(shipped.Document);
            Get<StableForm>().Of(References.Parse(text)!).ShouldBe(text);
            var comparison = new ShippedComparison(shipped, default, false, new(1, true, true, text), null);
            WorkflowDifference.Of(comparison, Get<IActivityRegistry>(), new()).Parts.ShouldBeEmpty(shipped.Id);
        }
    }

    [Fact]
    public async Task Every_template_can_be_published_and_none_is_shipped()
    {
        var files = WorkflowTemplates.Read().Select(one => new WorkflowFile($"{one["name"]}", $"{one}"));
        var lines = await Sync.ApplyAsync(new([.. files], DryRun: true), "The runbooks", Token);

        lines.ShouldNotBeEmpty();
        lines.ShouldAllBe(line => !Get<ShippedWorkflows>().Has(line.Workflow));
    }

    [Fact]
    public async Task A_bad_folder_names_every_fault_and_publishes_nothing()
    {
        var bad = Flow("bad", Activity("Elsa.Typo", "say"));
        var faults = await RefusalAsync(Hook("good", "same"), bad, Hook("rival", "same"));

        faults.ShouldContain("bad.json: step 'say' at root.activities[0].type: The activity type");
        faults.ShouldContain("rival.json: step 'HTTP Endpoint' at root.activities[0].path");
        (await Definitions.VersionsAsync("good", Token)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Two_workflows_can_swap_their_paths()
    {
        await ApplyAsync(Hook("left", "a"), Hook("right", "b"));
        (await ApplyAsync(Hook("left", "b"), Hook("right", "a"))).ShouldBe("changed changed");
    }

    [Fact]
    public async Task A_parent_is_published_with_the_child_that_it_embeds()
    {
        var parent = Flow("parent", Activity("Child", "step"));
        (await ApplyAsync(parent, Child("one"))).ShouldBe("new new");
        (await ApplyAsync(parent, Child("one"))).ShouldBe("unchanged unchanged");
        (await ApplyAsync(parent, Child("two"))).ShouldBe("changed changed");

        var stored = (await Definitions.FindAsync("parent", cancellationToken: Token))!.Document;
        var step = stored["root"]!["activities"]![0]!.AsObject();
        (await Definitions.FindEmbeddedAsync(step, Token))!.Version.ShouldBe(2);

        static JsonObject Child(string text)
        {
            var child = Saying("child", text);
            child["options"] = new JsonObject { ["usableAsActivity"] = true };
            return child;
        }
    }

    [Fact]
    public async Task An_edit_from_Studio_is_replaced_only_after_its_export()
    {
        await ApplyAsync(Saying("edited", "one"));
        await Get<IWorkflowDefinitions>().SaveAsync(Get<DefinitionModel>().DocumentOf(Saying("edited", "studio"), ""), Token);
        (await ApplyAsync(Saying("edited", "one"))).ShouldBe("unchanged");
        (await RefusalAsync(Saying("edited", "two"))).ShouldContain("newer draft");

        await Definitions.PublishAsync("edited", Token);
        await Sync.ExportAsync(isAdmin: false, Token);
        (await RefusalAsync(Saying("edited", "two"))).ShouldContain("Version 2 is newer");

        await Sync.ExportAsync(isAdmin: true, Token);
        (await RefusalAsync(Saying("edited", "one"))).ShouldContain("Version 2 is newer");
        (await ApplyAsync(Saying("edited", "two"))).ShouldBe("changed");
        (await ApplyAsync(Saying("edited", "one"))).ShouldBe("changed");

        await Definitions.RetractAsync("edited", Token);
        (await RefusalAsync(Saying("edited", "one"))).ShouldContain("retracted");
    }

    [Fact]
    public Task A_damaged_file_is_refused_or_has_a_stable_form()
    {
        var original = Release.OfProgram().Find("etcd-compaction")!;
        string[] texts =
            ["null", "7", "true", "\"\"", "\"x\"", "[]", "[null]", "[7]", "{}", """{"id":"a","type":"b"}"""];
        var values = Gen.Int[0, texts.Length - 1].Select(index => texts[index]);
        return Gen.Select(Gen.Int[0, 9999], values).Array[1, 2].HoldsAsync(150, async edits =>
        {
            var document = original.Document;
            foreach (var (place, value) in edits)
            {
                var nodes = Below(document).ToList();
                nodes[place % nodes.Count].ReplaceWith(JsonNode.Parse(value));
            }

            var request = new ApplyFilesRequest([new("a.json", document.ToJsonString())], DryRun: true);
            var refusal = await Record.ExceptionAsync(() => Sync.ApplyAsync(request, "It", Token));
            if (refusal is ConfigurationException)
                return;
            refusal.ShouldBeNull();
            var text = Get<StableForm>().Of(document);
            Definitions.Validate(text).ShouldBeEmpty();
            Get<StableForm>().Of(References.Parse(text)!).ShouldBe(text);
        });
    }

    private static IEnumerable<JsonNode> Below(JsonNode node)
    {
        var children = (node as JsonObject)?.Select(one => one.Value) ?? node as JsonArray ?? [];
        return children.OfType<JsonNode>().SelectMany(child => Below(child).Prepend(child));
    }

    private static JsonObject Flow(string id, JsonObject step) =>
        JsonNode.Parse(Save(id, null, step))!["model"]!.AsObject();

    private static JsonObject Hook(string id, string path) => Flow(id, Endpoint("in", path, starts: true));

    private static JsonObject Saying(string id, string text) =>
        Flow(id, Activity("Elsa.WriteLine", "say", ("text", Literal(text))));

    private T Get<T>() where T : notnull => shared.Server.Services.GetRequiredService<T>();

    private async Task<string> ApplyAsync(params JsonObject[] documents)
    {
        var files = documents.Select(one => new WorkflowFile($"{one["name"]}.json", one.ToJsonString()));
        var lines = await Sync.ApplyAsync(new([.. files]), "The folder", Token);
        return string.Join(' ', lines.Select(line => line.Change));
    }

    private async Task<string> RefusalAsync(params JsonObject[] documents) =>
        (await Should.ThrowAsync<ConfigurationException>(() => ApplyAsync(documents))).Message;
}
