using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class SavedAuditLogEndpoints
{
    public static void MapSavedAuditLogs(this RouteGroupBuilder cluster)
    {
        cluster.MapGet("/audit-logs", (string name, ISecretStore store) => new SavedAuditLogs(store, name).List())
            .Demand(AccessRole.Admin)
            .Answers<List<string>>("The Kubernetes audit logs that were saved from deleted masters, newest first.", 404);
        cluster.MapGet("/audit-logs/{log}", Read).Audited("Read a master's audit log")
            .Prints("text/plain", "The Kubernetes audit log of a deleted master, with one event a line.", 404);
    }

    private static IResult Read(string name, [Description("The log's name.")] string log, ISecretStore store, HttpContext context)
    {
        context.Concerns(name);
        context.Response.Headers.CacheControl = "no-store";
        var logs = new SavedAuditLogs(store, name);
        if (logs.Find(log) is { } content)
            return Results.Bytes(content, "text/plain; charset=utf-8");

        var known = string.Join(", ", logs.List().DefaultIfEmpty("none"));
        var fault = $"Cluster '{name}' has no saved audit log '{log}'. It has: {known}.";
        return Problems.Of(StatusCodes.Status404NotFound, fault, exitCode: ExitCodes.BadInput);
    }
}
