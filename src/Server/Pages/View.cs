using Masterplan.Server.Pages.Parts;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;

namespace Masterplan.Server.Pages;

/// <summary>A page's component with its model. Components are public and models are internal, so a model arrives as a cascading
/// parameter, as does the request.</summary>
internal sealed record View(Type Page, object Model)
{
    /// <summary>Of the answer, unless the caller names another.</summary>
    public int Status { get; init; } = StatusCodes.Status200OK;

    public static View Of<TPage>(object model)
        where TPage : IComponent => new(typeof(TPage), model);

    public IResult Answer(int? status = null) => new PageResult(this, status ?? Status);

    /// <summary>The content of each <see cref="Section"/> of the page, by its id.</summary>
    public async Task<IReadOnlyList<(string Id, string Html)>> RenderSectionsAsync(HttpContext context)
    {
        var collected = new CollectedSections();
        await RenderAsync(context, Cascade(collected, Whole));
        var sections = new List<(string, string)>();
        foreach (var (id, content) in collected)
            sections.Add((id, await RenderAsync(context, content)));
        return sections;
    }

    private RenderFragment Whole => builder =>
    {
        builder.OpenComponent(0, Page);
        builder.CloseComponent();
    };

    public static IResult SeeOther(string path, HttpContext context)
    {
        context.Response.Headers.Location = path;
        return Results.StatusCode(StatusCodes.Status303SeeOther);
    }

    private async Task<string> RenderAsync(HttpContext context, RenderFragment content)
    {
        var services = context.RequestServices;
        await using var renderer = new HtmlRenderer(services, services.GetRequiredService<ILoggerFactory>());
        var parameters = ParameterView.FromDictionary(new Dictionary<string, object?>
        {
            [nameof(CascadingValue<>.Value)] = context,
            [nameof(CascadingValue<>.IsFixed)] = true,
            [nameof(CascadingValue<>.ChildContent)] = Cascade(Model, content),
        });
        return await renderer.Dispatcher.InvokeAsync(async () =>
        {
            var rendered = await renderer.RenderComponentAsync<CascadingValue<HttpContext>>(parameters);
            return rendered.ToHtmlString();
        });
    }

    private static RenderFragment Cascade(object value, RenderFragment content) => builder =>
    {
        builder.OpenComponent(0, typeof(CascadingValue<>).MakeGenericType(value.GetType()));
        builder.AddComponentParameter(1, nameof(CascadingValue<>.Value), value);
        builder.AddComponentParameter(2, nameof(CascadingValue<>.IsFixed), true);
        builder.AddComponentParameter(3, nameof(CascadingValue<>.ChildContent), content);
        builder.CloseComponent();
    };

    private sealed class PageResult(View view, int status) : IResult
    {
        public async Task ExecuteAsync(HttpContext httpContext)
        {
            var html = await view.RenderAsync(httpContext, view.Whole);
            httpContext.Response.Headers.CacheControl = "no-store";
            await Results.Text(html, "text/html; charset=utf-8", statusCode: status).ExecuteAsync(httpContext);
        }
    }
}

/// <summary>A page that only says why a request has no other answer.</summary>
internal sealed record Message(string Title, string Text)
{
    public (string Label, string Path) Link { get; init; } = ("Show all clusters", "/");

    public static IResult NotFound() => new Message("Not found", "There is nothing at this address.").Answer(StatusCodes.Status404NotFound);

    public IResult Answer(int status) => View.Of<MessagePage>(this).Answer(status);
}
