using Masterplan.Activities.Backups;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Leaving;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal sealed record WrittenBackup(string File, string Backup, long Bytes);

/// <summary><c>backup NAME --out FILE</c>.</summary>
internal static class BackupOutCommand
{
    private const int BufferLength = 1 << 16;

    /// <summary>Without an id, it takes a backup first.</summary>
    public static async Task<int> RunAsync(ParseResult parsed, string file, string? id, CancellationToken cancellationToken)
    {
        using var target = ArchiveTarget.Open(file);
        if (!target.IsFile)
            Console.SetOut(Console.Error);

        var exitCode = id is null ? await TakeAsync(parsed, cancellationToken) : ExitCodes.Success;
        if (exitCode != ExitCodes.Success)
        {
            await Console.Error.WriteLineAsync(
                "masterplan: nothing was written. Add `--backup latest` to write a stored backup.", CancellationToken.None);
            return exitCode;
        }

        var written = await WriteAsync(parsed, id ?? EtcdBackups.Latest, target, cancellationToken);
        parsed.Print(written, $"Wrote backup {written.Backup} to {target.Shown}. It has all keys of the cluster, unencrypted.");
        return ExitCodes.Success;
    }

    private static async Task<int> TakeAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        // Somebody who may not read the keys is refused before a new backup makes an older one expire.
        await using (var host = await OpenAsync(parsed, cancellationToken))
            await host.GetAsync<WrittenOut>(parsed.ClusterPath("/written-out"), cancellationToken);

        var input = RunInput.Of(parsed.GetValue(CommonOptions.Cluster)!);
        if (parsed.GetValue(CommonOptions.Webhook) is { } webhook)
            input.Values[RunInput.WebhookName] = webhook;
        return await RunSession.RunAsync(parsed, Operation.Of<BackupOperation>(), input, cancellationToken);
    }

    private static Task<HostClient> OpenAsync(ParseResult parsed, CancellationToken cancellationToken) =>
        HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);

    private static async Task<WrittenBackup> WriteAsync(
        ParseResult parsed, string id, ArchiveTarget target, CancellationToken cancellationToken)
    {
        await using var host = await OpenAsync(parsed, cancellationToken);
        try
        {
            var path = parsed.ClusterPath($"/backups/{Uri.EscapeDataString(id)}/archive");
            using var answer = await host.StreamAsync(path, null, cancellationToken);
            var receipt = new ArchiveReceipt(Header(answer, LeavingEndpoints.BackupHeader), Header(answer, LeavingEndpoints.KeysHeader));
            var bytes = await CopyAsync(answer.Content, target, cancellationToken);
            target.Complete();

            await ConfirmAsync(host, parsed, receipt, cancellationToken);
            return new(target.Name, receipt.Backup!, bytes);
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException)
        {
            var result = target.IsFile ? "No file was written." : "The output is incomplete.";
            throw new CommandException(
                $"The transfer of the backup broke: {exception.Message} {result} Repeat the command.",
                ExitCodes.Server, isTransient: true, exception);
        }
    }

    private static string Header(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out var values)
            ? values.First()
            : throw new IOException($"The answer lacks the header {name}.");

    private static async Task<long> CopyAsync(HttpContent content, ArchiveTarget target, CancellationToken cancellationToken)
    {
        var expected = content.Headers.ContentLength;
        await using var source = await content.ReadAsStreamAsync(cancellationToken);
        var (buffer, bytes) = (new byte[BufferLength], 0L);
        while (await source.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            target.Write(buffer.AsMemory(0, count));
            bytes += count;
        }

        return expected is null || bytes == expected ? bytes : throw new IOException($"{bytes} of {expected} bytes arrived.");
    }

    private static async Task ConfirmAsync(HostClient host, ParseResult parsed, ArchiveReceipt receipt, CancellationToken cancellationToken)
    {
        try
        {
            await host.PostAsync(parsed.ClusterPath("/written-out"), receipt, cancellationToken);
        }
        catch (CommandException refusal)
        {
            var message = $"The whole backup was written, but it does not count for `forget`. {refusal.Message}";
            throw new CommandException(message, refusal.ExitCode, refusal.IsTransient, refusal);
        }
    }
}
