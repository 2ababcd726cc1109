using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Server.Pages;

internal static partial class PageClient
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<string> PageAsync(this TestServer server, string path, AccessRole role = AccessRole.Viewer)
    {
        using var answer = await server.SendAsync(HttpMethod.Get, path, token: await server.TokenAsync(role));
        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        return await answer.Content.ReadAsStringAsync(Token);
    }

    public static async Task<(HttpStatusCode Status, string? Location, string Page)> SubmitAsync(
        this TestServer server, string path, AccessRole role, params (string Name, string Value)[] fields)
    {
        var body = string.Join('&', fields.Select(field => $"{field.Name}={Uri.EscapeDataString(field.Value)}"));
        var token = await server.TokenAsync(role);
        using var answer = await server.SendAsync(HttpMethod.Post, path, body, token, type: "application/x-www-form-urlencoded");
        return (answer.StatusCode, answer.Headers.Location?.OriginalString, await answer.Content.ReadAsStringAsync(Token));
    }

    /// <summary>The words of a page, with one space between them.</summary>
    public static string Text(this string html) => WebUtility.HtmlDecode(TagsAndSpaces().Replace(html, " "));

    [GeneratedRegex(@"(<[^>]*>|\s)+")]
    private static partial Regex TagsAndSpaces();
}
