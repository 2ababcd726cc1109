using System.IO.Compression;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class SupportBundleCommand
{
    private static readonly Option<FileInfo?> File =
        CommonOptions.Of<FileInfo?>("--output", "FILE", "The archive to create (default: NAME-support-TIME.zip in this folder).");

    public static Command Create() => CommonOptions.Create("support-bundle",
        "Write one archive with a cluster's versions, spec, runs and logs, without secrets.", CommonOptions.Cluster, File,
        CommonOptions.Server).Running(WriteAsync);

    private static async Task<int> WriteAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var name = $"{parsed.GetValue(CommonOptions.Cluster)}-support-{Surroundings.Current.Clock.GetUtcNow():yyyyMMdd-HHmmss}.zip";
        var file = parsed.GetValue(File) ?? new(name);
        if (Path.Exists(file.FullName))
            throw new ConfigurationException("The option --output", "", $"'{file.FullName}' exists. Name a new file.");

        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.IfThere, cancellationToken);
        using var answer = await host.StreamAsync(parsed.ClusterPath("/support-bundle"), null, cancellationToken);
        await SaveAsync(answer.Content, file, cancellationToken);

        var missing = await MissingAsync(file, cancellationToken);
        parsed.Print([new SavedBundle(file.FullName, missing)], () =>
        {
            foreach (var line in missing)
                Console.WriteLine($"Missing: {line}");
            Console.WriteLine($"Wrote '{file.FullName}'. It has addresses and the names of workloads, so read it before you share it.");
        });
        return ExitCodes.Success;
    }

    private static async Task SaveAsync(HttpContent content, FileInfo file, CancellationToken cancellationToken)
    {
        await using var target = Create(file);
        try
        {
            await content.CopyToAsync(target, cancellationToken);
        }
        catch
        {
            file.Delete();
            throw;
        }
    }

    private static FileStream Create(FileInfo file)
    {
        try
        {
            return file.Open(Platform.PrivateFile());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException("The option --output", "", $"'{file.FullName}' cannot be created: {exception.Message}");
        }
    }

    private static async Task<IReadOnlyList<string>> MissingAsync(FileInfo file, CancellationToken cancellationToken)
    {
        await using var zip = await ZipFile.OpenReadAsync(file.FullName, cancellationToken);
        using var reader = new StreamReader(await zip.GetEntry("missing.txt")!.OpenAsync(cancellationToken));
        return (await reader.ReadToEndAsync(cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}

internal sealed record SavedBundle(string File, IReadOnlyList<string> Missing);
