using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Authorization;

namespace Masterplan.Server.Pages;

/// <summary>A browser gets a page of ours for each refusal that has no content of its own.</summary>
internal static class RefusalPages
{
    public static void UseRefusalPages(this IApplicationBuilder app) => app.UseStatusCodePages(async refusal =>
    {
        var (context, status) = (refusal.HttpContext, refusal.HttpContext.Response.StatusCode);
        var isOfBrowser = context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);
        if (isOfBrowser && !AccessSchemes.IsOfProgram(context.Request))
            await MessageFor(context, status).Answer(status).ExecuteAsync(context);
    });

    private static Message MessageFor(HttpContext context, int status) => status switch
    {
        StatusCodes.Status403Forbidden => new("Not allowed", $"{WhyForbidden(context)} Nothing was done."),
        StatusCodes.Status404NotFound => new("Not found", "There is nothing at this address."),
        StatusCodes.Status405MethodNotAllowed => new("Not a page", "This address only takes a form, so nothing was done."),
        _ => new("Not done", $"The request was refused with the status {status}."),
    };

    private static string WhyForbidden(HttpContext context)
    {
        var demands = context.GetEndpoint()?.Metadata.GetOrderedMetadata<IAuthorizeData>() ?? [];
        var lacking = Enum.GetValues<AccessRole>()
            .Where(role => !context.User.IsAtLeast(role) && demands.Any(demand => demand.Policy == $"{role}"))
            .ToList();
        return lacking.Count > 0 ? context.User.Refusal(lacking.Max()) : "The request has come from another site.";
    }
}
