using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.FileProviders;

namespace Masterplan.Server.Pages.Manual;

/// <summary>The manual needs no login, because it is public, and helps when nobody can sign in.</summary>
internal static class ManualEndpoints
{
    public const string SearchPath = $"{ManualFiles.Root}/search";

    /// <summary>A server that nobody asks does not load it.</summary>
    private static readonly Lazy<ManualFiles> Files = new(() => new(AppContext.BaseDirectory));

    public static void UseManualFiles(this IApplicationBuilder app) => app.UseStaticFiles(new StaticFileOptions
    {
        FileProvider = new PhysicalFileProvider(Path.Combine(AppContext.BaseDirectory, "docs")),
        RequestPath = ManualFiles.Root,
        ContentTypeProvider = new FileExtensionContentTypeProvider(new Dictionary<string, string>
        {
            [".png"] = "image/png",
            [".yaml"] = "text/plain; charset=utf-8",
        }),
    });

    public static void MapManual(this IEndpointRouteBuilder app)
    {
        app.MapGet(SearchPath, (HttpRequest request) => Search(request.Query["q"].ToString().Trim())).AllowAnonymous();
        app.MapGet(ManualFiles.Root + "/{**page}", (HttpRequest request) => Show(request.Path.Value!)).AllowAnonymous();
    }

    private static IResult Show(string path)
    {
        var view = new ManualView(Files.Value.Contents.Groups) { Page = Files.Value.Find(path) };
        if (view.Page is null)
            return Answer(view with { Notice = "The manual has no page at this address." }, StatusCodes.Status404NotFound);

        return Answer(view);
    }

    private static IResult Search(string query)
    {
        var view = new ManualView(Files.Value.Contents.Groups);
        if (query.Length == 0)
            return Answer(view with { Notice = "Type a few words into the search field, such as \"restore etcd\"." });
        if (query.Length > ManualSearch.LongestQuery)
        {
            var notice = $"The search takes at most {ManualSearch.LongestQuery} characters. Try a few words.";
            return Answer(view with { Notice = notice }, StatusCodes.Status400BadRequest);
        }

        var hits = Files.Value.Search.Find(query);
        return Answer(view with { Query = query, Hits = hits, Notice = hits.Count == 0 ? "No page has these words." : null });
    }

    private static IResult Answer(ManualView view, int status = StatusCodes.Status200OK) => View.Of<ManualFrame>(view).Answer(status);
}

/// <summary>Without a page, it shows the results of a search.</summary>
internal sealed record ManualView(IReadOnlyList<ManualGroup> Groups)
{
    public ManualPage? Page { get; init; }

    public string Query { get; init; } = "";

    public IReadOnlyList<SearchHit> Hits { get; init; } = [];

    public string? Notice { get; init; }
}
