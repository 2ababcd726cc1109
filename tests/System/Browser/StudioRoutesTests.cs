using System.Reflection.Metadata;
using System.Text.RegularExpressions;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Browser;

/// <summary>The routes come from Studio's own assemblies, so a new version of Studio fails here until its routes are served or listed.</summary>
public sealed class StudioRoutesTests(Chromium chromium) : BrowserTests
{
    /// <summary>The routes that the server lacks, each with the reason why nobody can call it from our pages.</summary>
    private static readonly Dictionary<string, string> Unserved = new()
    {
        ["POST /alterations/submit"] = "'Apply to all matches' is hidden",
        ["POST /bulk-actions/import/workflow-instances"] = "'Import' of the list of runs is hidden",
        ["(GET /alterations/{}|POST /alterations/(run|dry-run|workflows/retry))"] = "only the module Alterations calls them",
        [@"\w+ /external-authentication/.*"] = "only the module for external authentication calls them",
        [@"\w+ /secrets(/.*)?"] = "no input has the editor secret-picker, and the pages of secrets are not embedded",
        ["POST /shells(/{})?/reload"] = "no component calls them",
        ["GET /workflow-contexts/provider-descriptors"] = "only the module for workflow contexts calls it",
    };

    [Fact]
    public async Task Each_route_of_the_client_is_served_or_has_no_control()
    {
        var served =
            from endpoint in Server.Endpoints.OfType<RouteEndpoint>()
            where endpoint.RoutePattern.RawText!.StartsWith("/elsa/api/", StringComparison.Ordinal)
            from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()!.HttpMethods
            select Normalized(method, endpoint.RoutePattern.RawText!["/elsa/api".Length..]);
        var called = Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "studio", "_framework"), "Elsa.*.wasm").SelectMany(RoutesIn).ToList();
        var lacking = called.Except(served).ToList();

        called.ShouldContain("POST /tests/activities");
        lacking.Where(route => !Unserved.Keys.Any(pattern => Regex.IsMatch(route, $"^{pattern}$"))).ShouldBeEmpty();
        Unserved.Keys.Where(pattern => !lacking.Exists(route => Regex.IsMatch(route, $"^{pattern}$"))).ShouldBeEmpty();

        using var palette = await Server.SendAsync(HttpMethod.Get, "/elsa/api/descriptors/activities", token: await Server.TokenAsync(AccessRole.Viewer));
        (await palette.Content.ReadAsStringAsync(Token)).ShouldNotContain("secret-picker");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_controls_without_a_route_are_hidden()
    {
        await Definitions.ImportAsync("""{"definitionId": "waits", "root": {"id": "Wait", "type": "Elsa.Delay", "timeSpan": {"expression": {"type": "Literal", "value": "01:00:00"}}}}""", Token);
        var run = await Server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(new("waits"), Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 2000, 1000);
        var (page, list) = (window.Page, new StudioList(window));
        await list.OpenAsync("/studio/workflows/instances");

        await page.ClickAsync("button:text-is('Actions'), button:has(span:text-is('Actions'))");
        await page.WaitForSelectorAsync(".mud-popover-open .mud-menu-item:has-text('Refresh')");
        (await page.IsVisibleAsync(".mud-menu-item:has-text('Import')")).ShouldBeFalse();
        await page.ClickAsync(".mud-popover-open .mud-menu-item:has-text('Refresh')");

        await Window.RepeatAsync(async () =>
        {
            await list.Row(run).Locator("[type=checkbox]").CheckAsync(new() { Timeout = Window.Soon });
            await page.ClickAsync("button:has-text('Bulk actions')", new() { Timeout = Window.Soon });
            await page.ClickAsync(".mud-popover-open .mud-menu-item:has-text('Cancel')", new() { Timeout = Window.Soon });
            await page.WaitForSelectorAsync(".mud-dialog :text('Are you sure')", new() { Timeout = Window.Soon });
        });
        (await page.IsVisibleAsync(".mud-dialog :text('Apply to all matches')")).ShouldBeFalse();
        window.Errors.ShouldBeEmpty();
    }

    /// <summary>The client declares its routes with Refit's attributes. A WebAssembly file has the usual metadata after its signature.</summary>
    private static List<string> RoutesIn(string file)
    {
        var bytes = File.ReadAllBytes(file).AsSpan();
        using var provider = MetadataReaderProvider.FromMetadataImage([.. bytes[bytes.IndexOf("BSJB"u8)..]]);
        var metadata = provider.GetMetadataReader();
        var routes = new List<string>();
        foreach (var attribute in metadata.CustomAttributes.Select(metadata.GetCustomAttribute))
        {
            if (attribute.Constructor.Kind != HandleKind.MemberReference)
                continue;
            var owner = metadata.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent;
            if (owner.Kind != HandleKind.TypeReference)
                continue;
            var type = metadata.GetTypeReference((TypeReferenceHandle)owner);
            var method = Regex.Match($"{metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}", @"^Refit\.(Get|Post|Put|Patch|Delete)Attribute$");
            if (!method.Success)
                continue;

            var arguments = metadata.GetBlobReader(attribute.Value);
            arguments.ReadUInt16();
            routes.Add(Normalized(method.Groups[1].Value, arguments.ReadSerializedString()!));
        }

        return routes;
    }

    private static string Normalized(string method, string path) => $"{method.ToUpperInvariant()} {Regex.Replace(path.Split('?')[0], "{[^}]*}", "{}")}";
}
