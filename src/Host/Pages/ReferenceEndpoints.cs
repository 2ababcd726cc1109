using Masterplan.Host.Access;
using Masterplan.Host.Api;
using Microsoft.AspNetCore.OpenApi;

namespace Masterplan.Host.Pages;

internal static class ReferenceEndpoints
{
    public static void MapReference(this IEndpointRouteBuilder app)
    {
        app.MapOpenApi("/api/{documentName}.json").Demand(AccessRole.Viewer);
        app.MapGet("/api", ShowAsync).Demand(AccessRole.Viewer);
    }

    private static async Task<IResult> ShowAsync(
        [FromKeyedServices(ApiDocument.Name)] IOpenApiDocumentProvider provider, CancellationToken cancellationToken) =>
        View.Of<ReferencePage>(await provider.GetOpenApiDocumentAsync(cancellationToken)).Answer();
}
