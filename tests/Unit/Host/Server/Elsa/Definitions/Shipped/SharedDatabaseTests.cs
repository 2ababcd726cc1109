using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions.Shipped;

[Trait("Needs", "system")]
public sealed class SharedDatabaseTests(DatabaseServer postgres) : IClassFixture<DatabaseServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hosts_of_two_releases_on_PostgreSQL_keep_an_edit_and_then_the_choice()
    {
        var database = await postgres.NewDatabaseAsync();
        await using var one = await TestServer.StartSharedAsync(database);
        await using var other = await TestServer.StartSharedAsync(database);
        var (older, newer) = (Host(one, "1.0"), Host(other, "2.0"));
        var definitions = one.Services.GetRequiredService<IWorkflowDefinitions>();
        await older.ProvideAsync(Token);
        await definitions.ImportAsync(Document("mine"), Token);

        await Task.WhenAll(newer.ProvideAsync(Token), older.ProvideAsync(Token));
        (await newer.OfferedAsync()).ShouldBe(["flow"]);
        (await definitions.IsPublishedAsync(Document("mine"), Token)).ShouldBeTrue();

        await newer.TakeAsync("flow", Token);
        await older.ProvideAsync(Token);
        (await newer.OfferedAsync()).ShouldBeEmpty();
        (await definitions.IsPublishedAsync(Document("2.0"), Token)).ShouldBeTrue();
    }

    private static string Document(string description) =>
        $$"""{ "definitionId": "flow", "description": "{{description}}", "root": { "id": "Root", "type": "Elsa.Sequence" } }""";

    private static ShippedWorkflows Host(TestServer server, string release) =>
        ActivatorUtilities.CreateInstance<ShippedWorkflows>(
            server.Services, new Release(new(release), () => [new("flow.json", Document(release))]));
}
