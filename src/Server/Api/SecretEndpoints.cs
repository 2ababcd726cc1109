using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;

namespace Masterplan.Server.Api;

/// <summary>The secrets that a cluster's manifests and charts refer to. No route returns a value.</summary>
internal static class SecretEndpoints
{
    public const string Store = "Store a secret";
    public const string Delete = "Delete a secret";

    public static void MapSecrets(this IEndpointRouteBuilder api)
    {
        api.MapGet("/clusters/{name}/secrets", (string name, ClusterSecrets secrets) => Results.Ok(secrets.OwnNames(name)))
            .Answers<IReadOnlyList<string>>("The names of the secrets that are stored for a cluster's manifests and charts.");
        api.MapPost("/clusters/{name}/secrets/{secret}", Set).Audited(Store)
            .Does("Stores a secret for manifests and charts. The next bootstrap applies it. The cluster may not exist yet.", 400);
        api.MapDelete("/clusters/{name}/secrets/{secret}", RemoveAsync).Audited(Delete)
            .Does("Deletes a secret that the cluster's spec does not refer to.", 404, 409);
    }

    public static IResult Set(string name, string secret, SecretRequest request, HttpContext context, ClusterSecrets secrets)
    {
        context.Concerns(name);
        secrets.SaveOwn(name, secret, request.Value ?? "");
        return Results.NoContent();
    }

    public static async Task<IResult> RemoveAsync(
        string name, string secret, HttpContext context, ClusterSecrets secrets, ClusterRegistry registry)
    {
        context.Concerns(name);
        var names = secrets.OwnNames(name);
        if (!names.Contains(secret))
        {
            var fault = $"Cluster '{name}' has no secret '{secret}'. It has: {string.Join(", ", names.DefaultIfEmpty("none"))}.";
            return Problems.Of(StatusCodes.Status404NotFound, fault, exitCode: ExitCodes.BadInput);
        }

        var spec = (await registry.FindAsync(name, context.RequestAborted))?.ReadSpec().LastKnown ?? new();
        var paths = SecretReferences.Of(spec).Where(reference => reference.Name == secret).Select(reference => reference.Path).ToList();
        if (paths.Count > 0)
        {
            var fault = $"The spec of cluster '{name}' refers to the secret '{secret}' in {string.Join(", ", paths)}. Change it first.";
            return Problems.Of(StatusCodes.Status409Conflict, fault, exitCode: ExitCodes.BadInput);
        }

        secrets.DeleteOwn(name, secret);
        return Results.NoContent();
    }
}

internal sealed record SecretRequest([property: Description("The secret's value, as a string.")] string? Value)
{
    public override string ToString() => "a secret";
}
