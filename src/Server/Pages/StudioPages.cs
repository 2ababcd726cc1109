using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Net.Http.Headers;

namespace Masterplan.Server.Pages;

internal static class StudioPages
{
    private const string Base = "/studio";
    private const string Definitions = $"{Base}/workflows/definitions";
    private const string Instances = $"{Base}/workflows/instances";

    private const string Missing = "The program was built without npm, which fetches Elsa Studio's elements. "
        + "Install Node.js with npm, delete the folder `.build`, and start Masterplan again. "
        + "Runs, the command line and the API work without Studio.";

    public static void MapStudio(this IEndpointRouteBuilder app)
    {
        var open = app.MapGroup("").AllowAnonymous();
        open.MapGet(Base, () => Results.Redirect(Definitions));
        var pages = app.MapGroup("").Demand(AccessRole.Viewer);
        pages.MapGet(Definitions, (HttpContext context) => Page(context, new(StudioElement.DefinitionList, "Workflows")));
        pages.MapGet(Definitions + "/{id}/edit", (string id, HttpContext context) => Page(context, new(StudioElement.Editor, id, id)));
        pages.MapGet(Instances, (HttpContext context) => Page(context, new(StudioElement.InstanceList, "Runs")));
        pages.MapGet(Instances + "/{id}/view", (string id, HttpContext context) =>
            Page(context, new(StudioElement.Viewer, $"Run {id}", id)));
        open.MapGet(Base + "/{**path}", (string path, HttpContext context, StudioPackage package) => package.Answer(path, context));
        // The viewer's link to its definition leaves out the base.
        open.MapGet("/workflows/definitions/{id}/edit", (string id) => Results.Redirect(Editor(id)));
        open.MapGet("/workflows/instances/{id}/view", (string id) => Results.Redirect(Viewer(id)));

        // Studio links to its modules for logs and alterations, which are not embedded. A run's page has its steps and its buttons.
        pages.MapGet("/diagnostics/structured-logs", (string? workflowInstanceId) => ToRun(workflowInstanceId, "?timeline=all#timeline"));
        pages.MapGet(Base + "/alterations/instances/{id}", (string id) => ToRun(id, "#actions"));
    }

    /// <summary>Studio's viewer opens on the activity, if one is named.</summary>
    public static string Viewer(string run, string? activity = null)
    {
        var path = $"{Instances}/{Uri.EscapeDataString(run)}/view";
        return activity is null ? path : $"{path}?activity={Uri.EscapeDataString(activity)}";
    }

    public static string Editor(string workflow) => $"{Definitions}/{Uri.EscapeDataString(workflow)}/edit";

    private static IResult ToRun(string? run, string part) => Results.Redirect($"/runs/{Uri.EscapeDataString(run ?? "")}{part}");

    private static IResult Page(HttpContext context, StudioView view)
    {
        if (!context.RequestServices.GetRequiredService<StudioPackage>().IsThere)
            return new Message("Studio is not installed", Missing).Answer(StatusCodes.Status503ServiceUnavailable);
        context.Response.Headers.ContentSecurityPolicy = SecurityHeaders.StudioPolicy;
        return View.Of<StudioPage>(view).Answer();
    }
}

internal enum StudioElement
{
    DefinitionList,
    Editor,
    InstanceList,
    Viewer,
}

internal sealed record StudioView(StudioElement Element, string Title, string? Id = null);

internal sealed class StudioPackage
{
    private const string Compressed = ".br";
    private static readonly string[] NotFingerprinted = ["_framework/blazor.webassembly.js", "_framework/dotnet.js"];
    private readonly string _folder = Path.Combine(AppContext.BaseDirectory, "studio");
    private readonly HashSet<string> _files;
    private readonly string _version;
    private readonly FileExtensionContentTypeProvider _types = new() { Mappings = { [".dat"] = "application/octet-stream" } };

    public StudioPackage()
    {
        _files = Directory.Exists(_folder) ? [.. Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(_folder, file))] : [];
        _version = _files.Contains("package.json")
            ? (string?)JsonNode.Parse(File.ReadAllText(Path.Combine(_folder, "package.json")))?["version"] ?? "" : "";
    }

    /// <summary>False if the program was built without npm.</summary>
    public bool IsThere => _files.Contains(NotFingerprinted[0]);

    public IResult Answer(string path, HttpContext context)
    {
        if (path.EndsWith(Compressed, StringComparison.Ordinal) || !_files.Contains(path))
            return Results.NotFound();
        var headers = context.Response.GetTypedHeaders();
        headers.CacheControl = IsForEver(path)
            ? new CacheControlHeaderValue
            {
                Public = true, MaxAge = TimeSpan.FromDays(365), Extensions = { new NameValueHeaderValue("immutable") },
            }
            : new CacheControlHeaderValue { NoCache = true };
        context.Response.Headers.Vary = HeaderNames.AcceptEncoding;
        var isCompressed = _files.Contains(path + Compressed)
            && context.Request.Headers.AcceptEncoding.ToString().Contains("br", StringComparison.Ordinal);
        if (isCompressed)
            context.Response.Headers.ContentEncoding = "br";
        return Results.File(
            Path.Combine(_folder, isCompressed ? path + Compressed : path),
            _types.TryGetContentType(path, out var type) ? type : "application/octet-stream",
            entityTag: new EntityTagHeaderValue($"\"{_version}{(isCompressed ? "-br" : "")}\""));
    }

    /// <summary>Names in <c>_framework</c> contain a hash of the content, except two.</summary>
    private static bool IsForEver(string path) =>
        path.StartsWith("_framework/", StringComparison.Ordinal) && !NotFingerprinted.Contains(path);
}
