using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions.Files;

/// <summary>Each test begins by pruning the workflows of the others.</summary>
public sealed class PruneTests(SharedServer shared) : IClassFixture<SharedServer>, IAsyncLifetime
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static JsonObject Other => Flow("other", Activity("Elsa.End", "end"));

    private IWorkflowDefinitions Definitions => Get<IWorkflowDefinitions>();

    public async ValueTask InitializeAsync() => await ApplyAsync(Request(Other) with { Prune = true, Overwrite = true });

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Workflow_without_a_file_is_listed_and_deleted_only_on_request()
    {
        await ApplyAsync(Request(Hook("old")));

        (await ApplyAsync(Request(Other))).ShouldBe(["other unchanged"]);
        (await ApplyAsync(Request(Other) with { ListOthers = true })).ShouldBe(["other unchanged", "old no file"]);
        (await ApplyAsync(Request(Other) with { Prune = true, DryRun = true })).ShouldBe(["other unchanged", "old deleted"]);
        (await Definitions.VersionsAsync("old", Token)).ShouldNotBeEmpty();

        (await PruneAsync(Other, Hook("renamed"))).ShouldBe(["other unchanged", "renamed new", "old deleted"]);
        (await Definitions.VersionsAsync("old", Token)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Work_that_only_Studio_has_is_kept()
    {
        await Get<IWorkflowDefinitions>().ImportAsync(Get<DefinitionModel>().DocumentOf(Hook("drawn"), "").ToJsonString(), Token);
        (await RefusalAsync(Other)).ShouldContain("'drawn' cannot be deleted. Version 1 has never been in a file");

        await Get<WorkflowSync>().ExportAsync(isAdmin: true, Token);
        await Get<IWorkflowDefinitions>().SaveAsync(Get<DefinitionModel>().DocumentOf(Flow("drawn", Activity("Elsa.End", "end")), ""), Token);
        (await RefusalAsync(Other)).ShouldContain("newer draft");

        (await ApplyAsync(Request(Other) with { Prune = true, Overwrite = true })).ShouldContain("drawn deleted");
    }

    [Theory]
    [InlineData("Elsa.DispatchWorkflow", "'child' is started by 'parent'")]
    [InlineData("Child", "'parent' uses it as an activity")]
    public async Task Workflow_goes_only_with_its_last_use(string call, string refusal)
    {
        var child = Flow("child", Activity("Elsa.End", "end"));
        child["options"] = new JsonObject { ["usableAsActivity"] = true };
        var parent = Flow("parent", Activity(call, "call", ("workflowDefinitionId", call == "Child" ? null : Literal("child"))));
        await ApplyAsync(Request(parent, child));

        (await RefusalAsync(parent)).ShouldContain(refusal);
        (await PruneAsync(Hook("parent"))).ShouldBe(["parent changed", "child deleted", "other deleted"]);

        await ApplyAsync(Request(parent, child));
        (await PruneAsync(Other)).ShouldBe(["other new", "child deleted", "parent deleted"]);
    }

    [Fact]
    public async Task Unfinished_run_keeps_its_workflow_and_nothing_is_published()
    {
        await ApplyAsync(Request(Flow("waits", Activity("Elsa.Event", "wait", ("eventName", Literal("never"))))));
        var runtime = Get<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new StartRequest("waits"), Token);

        (await RefusalAsync(Hook("fresh"))).ShouldContain($"Run '{run}' still uses it");

        (await Definitions.VersionsAsync("fresh", Token)).ShouldBeEmpty();
        (await Definitions.VersionsAsync("other", Token)).ShouldNotBeEmpty();
        await runtime.CancelAsync(run, cancellationToken: Token);
        await runtime.WaitAsync(run, Token);
    }

    private static JsonObject Flow(string id, JsonObject step) => JsonNode.Parse(Save(id, null, step))!["model"]!.AsObject();

    private static JsonObject Hook(string id) => Flow(id, Endpoint("in", "same", starts: true));

    private static ApplyFilesRequest Request(params JsonObject[] documents) =>
        new([.. documents.Select(one => new WorkflowFile($"{one["name"]}.json", one.ToJsonString()))]);

    private T Get<T>() where T : notnull => shared.Server.Services.GetRequiredService<T>();

    private async Task<string[]> ApplyAsync(ApplyFilesRequest request) =>
        [.. (await Get<WorkflowSync>().ApplyAsync(request, "The folder", Token)).Select(line => $"{line.Workflow} {line.Change}")];

    private Task<string[]> PruneAsync(params JsonObject[] documents) => ApplyAsync(Request(documents) with { Prune = true });

    private async Task<string> RefusalAsync(params JsonObject[] documents) =>
        (await Should.ThrowAsync<ConfigurationException>(() => PruneAsync(documents))).Message;
}
