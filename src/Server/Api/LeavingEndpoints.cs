using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Leaving;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal sealed record ArchiveReceipt(
    [property: Description("The archive's header Masterplan-Backup.")] string? Backup,
    [property: Description("The archive's header Masterplan-Keys.")] string? Keys);

internal sealed record ForgetRequest([property: Description("The cluster's name again, as a confirmation.")] string? Name);

internal static class LeavingEndpoints
{
    public const string BackupHeader = "Masterplan-Backup";
    public const string KeysHeader = "Masterplan-Keys";

    private const string Tar = "application/x-tar";

    public static void MapLeaving(this RouteGroupBuilder cluster)
    {
        cluster.MapGet("/backups/{id}/archive", ArchiveAsync).Audited(HeldCredentials.ReadAllKeys)
            .Prints(Tar, "A tar file with a backup, or 'latest', and all keys of the cluster, unencrypted. Each is recorded.", 400, 404);
        cluster.MapGet("/written-out", WrittenOutAsync).Demand(AccessRole.Admin)
            .Answers<WrittenOut>("Whether the cluster's current keys have been written to a file.", 404);
        cluster.MapPost("/written-out", ConfirmAsync).Audited("Confirm that the keys are written out")
            .Does("Records that a whole archive is stored. Only then can the cluster be forgotten.", 400, 404);
        cluster.MapGet("/forget", PlanAsync).Demand(AccessRole.Admin)
            .Answers<ForgetPlan>("What would stop if the cluster were forgotten, or why that is refused. Changes nothing.", 400, 404, 409);
        cluster.MapPost("/forget", ForgetAsync).Audited("Forget a cluster")
            .Answers<ForgetPlan>("Deletes the cluster's state, keys and backups here. Its machines and bucket stay.", 400, 404, 409);
    }

    private static OperationScope ScopeOf(string name, HttpContext context) =>
        new(context.RequestServices, RunInput.Of(name), context.RequestAborted);

    private static async Task<IResult> ArchiveAsync(string name, string id, HttpContext context)
    {
        var archive = await BackupArchive.PrepareAsync(ScopeOf(name, context), id);
        AuditTrail.Describe($"Read backup {archive.Backup.Id} with the cluster's keys");

        var headers = context.Response.Headers;
        headers.CacheControl = "no-store";
        headers.ContentLength = archive.Tar.Length;
        headers[BackupHeader] = archive.Backup.Id;
        headers[KeysHeader] = archive.Keys.Digest;
        return Results.Stream(body => archive.Tar.WriteAsync(body, context.RequestAborted), Tar, $"{name}.tar");
    }

    private static Task<WrittenOut> WrittenOutAsync(string name, WrittenKeys written, CancellationToken cancellationToken) =>
        written.ReadAsync(name, cancellationToken);

    private static async Task<IResult> ConfirmAsync(
        string name, ArchiveReceipt receipt, WrittenKeys written, CancellationToken cancellationToken)
    {
        if (receipt is not { Backup: { Length: > 0 and <= 64 } backup, Keys: { } keys })
            throw new ConfigurationException("The request", "", "It needs 'backup' and 'keys' from the headers of the archive.");

        await written.ConfirmAsync(name, backup, keys, cancellationToken);
        return Results.NoContent();
    }

    private static Task<ForgetPlan> PlanAsync(string name, HttpContext context) => new Forgetting(ScopeOf(name, context)).PlanAsync();

    private static Task<ForgetPlan> ForgetAsync(string name, ForgetRequest request, HttpContext context)
    {
        if (request.Name != name)
            throw new ConfigurationException("The request", "name", $"It must repeat the cluster's name, '{name}'.");

        return new Forgetting(ScopeOf(name, context)).ForgetAsync();
    }
}
