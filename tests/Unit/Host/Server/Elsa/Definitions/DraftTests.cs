using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

/// <summary>No way to store a workflow loses a draft.</summary>
public sealed class DraftTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string Path = "/elsa/api/workflow-definitions";

    private readonly string _id = $"flow-{Guid.NewGuid():N}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("draft", "theirs mine")]
    [InlineData("latest", "mine theirs")]
    public async Task Save_on_an_older_draft_is_refused_and_either_choice_keeps_both(string keep, string history)
    {
        var opened = (await SaveAsync("first")).Tag;
        await SaveAsync("theirs", opened);

        (await SaveAsync("mine", opened)).Status.ShouldBe(HttpStatusCode.PreconditionFailed);
        (await TextsAsync()).ShouldBe(["theirs"]);

        var settled = await SaveAsync("mine", opened, $"?keep={keep}");
        (await TextsAsync()).ShouldBe(history.Split(' '), ignoreOrder: true);
        (await TextAsync(VersionOptions.Latest)).ShouldBe(history.Split(' ')[^1]);
        (await SaveAsync("later", settled.Tag)).Status.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Save_whose_answer_was_lost_can_be_repeated()
    {
        var opened = (await SaveAsync("first")).Tag;
        await SaveAsync("mine", opened);

        (await SaveAsync("mine", opened)).Status.ShouldBe(HttpStatusCode.OK);

        (await TextsAsync()).ShouldBe(["mine"]);
    }

    [Theory]
    [InlineData("POST", "/import")]
    [InlineData("PUT", "/ID/import")]
    [InlineData("POST", "/import-files")]
    public async Task Import_keeps_the_draft_that_it_replaces(string method, string route)
    {
        await SaveAsync("draft");
        var model = Body("imported", publish: false)["model"]!.ToJsonString();
        using var request = new HttpRequestMessage(new(method), Path + route.Replace("ID", _id));
        request.Content = route.EndsWith("files")
            ? new MultipartFormDataContent { { new StringContent(model), "files", "flow.json" } }
            : new StringContent(model, Encoding.UTF8, "application/json");

        (await SendAsync(request)).Status.ShouldBe(HttpStatusCode.OK);

        (await TextsAsync()).ShouldBe(["draft", "imported"]);
    }

    [Fact]
    public async Task Return_to_an_earlier_version_is_live_at_once_and_keeps_the_draft()
    {
        await SaveAsync("good", publish: true);
        await SaveAsync("bad", publish: true);
        await SaveAsync("draft");

        using var request = new HttpRequestMessage(HttpMethod.Post, $"{Path}/{_id}/revert/1");
        (await SendAsync(request)).Status.ShouldBe(HttpStatusCode.Created);

        (await TextAsync(VersionOptions.Published)).ShouldBe("good");
        (await TextsAsync()).ShouldBe(["good", "bad", "draft", "good"]);
    }

    private JsonNode Body(string text, bool publish)
    {
        var body = JsonNode.Parse(Save(_id, null, Activity("Elsa.WriteLine", "say", ("text", Literal(text)))))!;
        body["publish"] = publish;
        return body;
    }

    private async Task<(HttpStatusCode Status, string? Tag)> SaveAsync(
        string text, string? tag = null, string query = "", bool publish = false)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Path + query);
        request.Content = new StringContent(Body(text, publish).ToJsonString(), Encoding.UTF8, "application/json");
        if (tag is not null)
            request.Headers.Add("If-Match", tag);
        return await SendAsync(request);
    }

    private async Task<(HttpStatusCode Status, string? Tag)> SendAsync(HttpRequestMessage request)
    {
        request.Headers.Authorization = new("Bearer", await shared.Server.TokenAsync(AccessRole.Admin));
        using var answer = await shared.Server.Client.SendAsync(request, Token);
        return (answer.StatusCode, answer.Headers.ETag?.Tag);
    }

    private async Task<List<string>> TextsAsync()
    {
        List<string> texts = [];
        while (await TextAsync(VersionOptions.Number(texts.Count + 1)) is { } text)
            texts.Add(text);
        return texts;
    }

    private async Task<string?> TextAsync(VersionOptions version)
    {
        var stored = await shared.Server.Services.GetRequiredService<IWorkflowDefinitions>().FindAsync(_id, version, Token);
        return stored?.Document["root"]!["activities"]![0]!["text"]!["expression"]!["value"]!.ToString();
    }
}
