using Masterplan.Operations.Monitoring.Support;

namespace Masterplan.Server.Api;

internal static class SupportBundleEndpoint
{
    private const string Zip = "application/zip";

    public static void MapSupportBundle(this RouteGroupBuilder cluster) =>
        cluster.MapGet("/support-bundle", AnswerAsync).Audited("Read the support bundle")
            .Prints(Zip, "An archive with versions, spec, runs and the logs of every node that answers, without secrets.", 404);

    /// <summary>It is written to a file first, so that a fault can still be answered as one.</summary>
    private static async Task<IResult> AnswerAsync(string name, HttpContext context)
    {
        var file = new FileStream(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        context.Response.RegisterForDisposeAsync(file);
        // The open stream keeps the content, and no crash leaves it behind.
        File.Delete(file.Name);
        await new SupportBundle(context.RequestServices, name, context.RequestAborted).WriteAsync(file);
        file.Position = 0;
        context.Response.Headers.CacheControl = "no-store";
        return Results.File(file, Zip, $"{name}-support.zip");
    }
}
