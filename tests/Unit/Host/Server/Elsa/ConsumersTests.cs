using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Server.Elsa;

public sealed class ConsumersTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task Publishing_tells_how_many_consumers_were_brought_along()
    {
        await SaveAsync(Used("one"));
        await SaveAsync("""{"definitionId":"consumer","name":"Consumer","root":{"id":"s","type":"Elsa.Sequence","version":1,"activities":[{"id":"u","type":"Shared","version":1}]}}""");
        ((int)(await SaveAsync(Used("two")))["consumingWorkflowCount"]!).ShouldBe(1);
        await PostAsync("/workflow-definitions", $$"""{"model":{{Used("three")}}}""");
        var published = await PostAsync("/bulk-actions/publish/workflow-definitions/by-definition-ids", """{"definitionIds":["shared"]}""");
        published["updatedConsumers"]!.ToJsonString().ShouldBe("""["consumer"]""");
        (await PostAsync("/workflow-definitions/shared/update-references", "{}"))["affectedWorkflows"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task Consumers_include_indirect_ones_and_need_a_known_definition()
    {
        foreach (var (name, type) in new[] { ("Leaf", "Elsa.Sequence"), ("Branch", "Leaf"), ("Tree", "Branch") })
            await SaveAsync($$$"""{"definitionId":"{{{name}}}","name":"{{{name}}}","options":{"usableAsActivity":true},"root":{"id":"r","type":"{{{type}}}","version":1}}""");
        var token = await shared.Server.TokenAsync(AccessRole.Viewer);
        using var known = await shared.Server.SendAsync(HttpMethod.Get, "/elsa/api/workflow-definitions/Leaf/consumers", token: token);
        (await known.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)).ShouldContain("""["Branch","Tree"]""");
        using var unknown = await shared.Server.SendAsync(HttpMethod.Get, "/elsa/api/workflow-definitions/none/consumers", token: token);
        unknown.StatusCode.ShouldBe(HttpStatusCode.NotFound);
    }

    private static string Used(string text) =>
        """{"definitionId":"shared","name":"Shared","options":{"usableAsActivity":true,"autoUpdateConsumingWorkflows":true},"root":{"id":"w","type":"Elsa.WriteLine","version":1,"text":{"typeName":"String","expression":{"type":"Literal","value":"TEXT"}}}}""".Replace("TEXT", text, StringComparison.Ordinal);

    private Task<JsonNode> SaveAsync(string model) => PostAsync("/workflow-definitions", $$"""{"publish":true,"model":{{model}}}""");

    private async Task<JsonNode> PostAsync(string path, string body)
    {
        using var answer = await shared.Server.SendAsync(HttpMethod.Post, "/elsa/api" + path, body, await shared.Server.TokenAsync(AccessRole.Admin));
        var text = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        answer.IsSuccessStatusCode.ShouldBeTrue(text);
        return JsonNode.Parse(text)!;
    }
}
