using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class DefinitionSizesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("definitionId", 200)]
    [InlineData("name", 200)]
    [InlineData("description", 10_000)]
    public async Task A_longer_text_is_neither_saved_nor_published(string field, int longest)
    {
        await using var server = await TestServer.StartAsync();
        var definitions = server.Services.GetRequiredService<IWorkflowDefinitions>();
        var document = Workflow(steps: 1);
        document[field] = new string('a', longest + 1);

        (await Should.ThrowAsync<DefinitionException>(() => definitions.SaveAsync(document, Token))).Message.ShouldContain($"may have {longest}");
        (await Should.ThrowAsync<DefinitionException>(() => definitions.ImportAsync($"{document}", Token))).Message.ShouldContain($"may have {longest}");

        document[field] = new string('a', longest);
        (await definitions.ImportAsync($"{document}", Token)).IsPublished.ShouldBeTrue();
    }

    [Fact]
    public async Task Too_many_steps_are_not_published()
    {
        await using var server = await TestServer.StartAsync();
        var definitions = server.Services.GetRequiredService<IWorkflowDefinitions>();

        var refusal = await Should.ThrowAsync<DefinitionException>(() => definitions.ImportAsync($"{Workflow(steps: 5_001)}", Token));

        refusal.Message.ShouldContain("more than 5000 steps");
    }

    private static JsonObject Workflow(int steps)
    {
        var activities = Enumerable.Range(0, steps).Select(number => new JsonObject { ["id"] = $"step{number}", ["type"] = "Elsa.Sequence", ["version"] = 1 });
        var root = new JsonObject { ["id"] = "all", ["type"] = "Elsa.Sequence", ["version"] = 1, ["activities"] = new JsonArray([.. activities]) };
        return new() { ["definitionId"] = "large", ["name"] = "Large", ["root"] = root };
    }
}
