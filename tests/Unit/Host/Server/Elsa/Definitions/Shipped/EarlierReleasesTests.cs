using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Server.Formats;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions.Shipped;

/// <summary>Databases in which a release without marks has published its workflows.</summary>
public sealed class EarlierReleasesTests : IAsyncLifetime
{
    private TestServer _server = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowDefinitions Definitions => _server.Services.GetRequiredService<IWorkflowDefinitions>();

    private ShippedWorkflows Shipped => _server.Services.GetRequiredService<ShippedWorkflows>();

    public async ValueTask InitializeAsync() => _server = await TestServer.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData("a1644880")]
    [InlineData("430744d9")]
    [InlineData("a1644880", "430744d9")]
    public async Task Workflows_that_nobody_edited_are_replaced(params string[] releases)
    {
        foreach (var workflow in releases.SelectMany(Released))
            await Definitions.ImportAsync(workflow.Document.ToJsonString(), Token);
        await Format11Tests.MigrateAsync(_server.Services);
        (await Shipped.OfferedAsync()).ShouldBeEmpty();

        await Shipped.ProvideAsync(Token);

        foreach (var workflow in Release.OfProgram().Workflows)
            (await Definitions.IsPublishedAsync(workflow.Document.ToJsonString(), Token)).ShouldBeTrue(workflow.Id);
        (await Shipped.OfferedAsync()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("a1644880")]
    [InlineData("430744d9")]
    public async Task An_edit_stays_and_the_new_version_is_offered(string release)
    {
        var edit = await EditAsync(release, "cluster-bootstrap");

        await Shipped.ProvideAsync(Token);

        (await Definitions.IsPublishedAsync(edit.ToJsonString(), Token)).ShouldBeTrue();
        (await GetAsync("/api/workflows/updates")).ShouldBe("""["cluster-bootstrap"]""");
        foreach (var page in new[] { "/", "/runs" })
            (await GetAsync(page)).ShouldContain("href=\"/shipped-workflows/cluster-bootstrap\"");
    }

    [Theory]
    [InlineData("a1644880")]
    [InlineData("430744d9")]
    public async Task A_retracted_workflow_stays_retracted(string release)
    {
        const string Id = "cluster-bootstrap";
        await Definitions.ImportAsync(Released(release).Single(workflow => workflow.Id == Id).Document.ToJsonString(), Token);
        await Definitions.RetractAsync(Id, Token);
        await Format11Tests.MigrateAsync(_server.Services);

        await Shipped.ProvideAsync(Token);

        (await Definitions.FindAsync(Id, VersionOptions.Published, Token)).ShouldBeNull();
        (await Shipped.OfferedAsync()).ShouldBe([Id]);
    }

    [Fact]
    public async Task The_difference_says_who_changed_a_step()
    {
        await EditAsync("a1644880", "cluster-teardown");

        var parts = JsonNode.Parse(await GetAsync("/api/workflows/cluster-teardown/difference"))!["parts"]!.AsArray();

        var mine = parts.Where(part => (string?)part!["changedBy"] != "the release").ShouldHaveSingleItem()!;
        ((string?)mine["part"], (string?)mine["onlyIn"], (string?)mine["changedBy"]).ShouldBe(("Step 'Greet'", "yours", "you"));
        parts.Count.ShouldBeGreaterThan(1);
        (await GetAsync("/shipped-workflows/cluster-teardown")).ShouldContain("Hello &lt;b&gt;");
    }

    [Theory]
    [InlineData("/api/workflows/node-reboot/shipped", HttpStatusCode.NoContent, "Restore a workflow", "none")]
    [InlineData("/api/workflows/node-reboot/keep", HttpStatusCode.NoContent, "Keep an edited workflow", "published")]
    [InlineData("/shipped-workflows/node-reboot/take", HttpStatusCode.SeeOther, "Restore a workflow", "none")]
    [InlineData("/shipped-workflows/node-reboot/keep", HttpStatusCode.SeeOther, "Keep an edited workflow", "published")]
    [InlineData("/api/workflows/node-reboot/merge", HttpStatusCode.NoContent, "Merge a release into a workflow", "published")]
    [InlineData("/shipped-workflows/node-reboot/merge", HttpStatusCode.SeeOther, "Merge a release into a workflow", "published")]
    public async Task Only_admins_choose_and_the_choice_is_audited(string path, HttpStatusCode status, string what, string edit)
    {
        await EditAsync("a1644880", "node-reboot");

        (await PostAsync(path, AccessRole.Operator)).ShouldBe(HttpStatusCode.Forbidden);
        (await Shipped.OfferedAsync()).ShouldBe(["node-reboot"]);
        (await PostAsync(path.Replace("node-reboot", "unknown", StringComparison.Ordinal))).ShouldBe(HttpStatusCode.NotFound);
        (await PostAsync(path)).ShouldBe(status);

        (await GetAsync("/api/workflows")).ShouldContain($$"""{"workflow":"node-reboot","edit":"{{edit}}","isOffered":false}""");
        (await GetAsync("/api/audit", AccessRole.Admin)).ShouldContain($"{what}: node-reboot");
    }

    [Fact]
    public async Task An_edited_part_of_the_first_release_cannot_be_started_alone()
    {
        await EditAsync("a1644880", "node-reboot");

        using var answer = await _server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions/node-reboot/dispatch", "{}",
            await _server.TokenAsync(AccessRole.Admin));

        (await answer.Content.ReadAsStringAsync(Token)).ShouldContain("It is a part of others");
    }

    [Fact]
    public async Task A_request_for_a_retracted_workflow_says_how_to_get_it_back()
    {
        await EditAsync("a1644880", "cluster-backup");
        await Definitions.RetractAsync("cluster-backup", Token);

        using var answer = await _server.SendAsync(HttpMethod.Post, "/workflows/cluster-backup", "{}",
            await _server.TokenAsync(AccessRole.Operator));

        answer.StatusCode.ShouldBe(HttpStatusCode.NotFound);
        (await answer.Content.ReadAsStringAsync(Token)).ShouldContain("workflows take cluster-backup");
    }

    private static IReadOnlyList<ShippedWorkflow> Released(string release) =>
        Release.ReadFolder(Repository.PathOf("tests", "Released", "Workflows", release));

    private async Task<JsonObject> EditAsync(string release, string id)
    {
        var document = Released(release).Single(workflow => workflow.Id == id).Document;
        await Definitions.ImportAsync(document.ToJsonString(), Token);
        document["root"]!["activities"]!.AsArray().Add(JsonNode.Parse("""
            { "id": "Greet", "type": "Elsa.WriteLine", "version": 1,
              "text": { "typeName": "String", "expression": { "type": "Literal", "value": "Hello <b>" } } }
            """));
        await Definitions.ImportAsync(document.ToJsonString(), Token);
        await Format11Tests.MigrateAsync(_server.Services);
        return document;
    }

    private async Task<string> GetAsync(string path, AccessRole role = AccessRole.Viewer)
    {
        using var answer = await _server.SendAsync(HttpMethod.Get, path, token: await _server.TokenAsync(role));
        answer.StatusCode.ShouldBe(HttpStatusCode.OK, path);
        return await answer.Content.ReadAsStringAsync(Token);
    }

    private async Task<HttpStatusCode> PostAsync(string path, AccessRole role = AccessRole.Admin)
    {
        using var answer = await _server.SendAsync(HttpMethod.Post, path, "{}", await _server.TokenAsync(role));
        return answer.StatusCode;
    }
}
