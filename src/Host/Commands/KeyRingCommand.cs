using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class KeyRingCommand
{
    private static string CompleteCommand => Hints.Code("key-ring", "rotate", "--complete");

    /// <summary>Every stored backup is encrypted again.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromHours(2);

    private static readonly Option<bool> Complete = CommonOptions.Of<bool>("--complete", null,
        "Encrypt everything with the new key. Copy the key ring first. Sessions and saved plans become invalid.");

    public static Command Create() => new Command("key-ring", "The keys that encrypt Masterplan's secrets and backups: show, save, rotate.")
    {
        RecoveryCodeCommands.Code(),
        RecoveryCodeCommands.Restore(),
        CommonOptions.Create("rotate", "Add a new key, which nothing uses until --complete.", Complete, CommonOptions.Server)
            .Running(RotateAsync),
        CommonOptions.Server,
    }.Asking(async (host, parsed, token) =>
    {
        host.Patience = Patience;
        Print(parsed, await host.GetAsync<KeyRingStatus>("api/key-ring", token));
    });

    private static async Task<int> RotateAsync(ParseResult parsed, CancellationToken token)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, token);
        host.Patience = Patience;
        var completes = parsed.GetValue(Complete);
        var status = await host.PostAsync<KeyRingStatus>(completes ? "api/key-ring/complete" : "api/key-ring/rotate", new { }, token);
        if (!completes || status.SecretsWithOldKey > 0)
        {
            Print(parsed, status);
            return completes ? ExitCodes.Failed : ExitCodes.Success;
        }

        Print(parsed, status,
            "The key ring is replaced. Everybody must log in again, and saved plans are invalid.",
            $"The old key still opens earlier backups, which contain the clusters' keys. {Hints.Code("rotate", "NAME")} replaces those.");
        return ExitCodes.Success;
    }

    private static void Print(ParseResult parsed, KeyRingStatus status, params string[] closing) => parsed.Print([status], () =>
    {
        foreach (var line in Lines(status).Concat(closing))
            Console.WriteLine(line);
    });

    private static IEnumerable<string> Lines(KeyRingStatus status)
    {
        var current = status.Secrets - status.SecretsWithOldKey - status.UnreadableSecrets.Count;
        yield return $"Key ring: {status.Folder}";
        yield return $"In use:   {status.Key}, for {current} of {status.Secrets} secrets";
        if (status.NextKey is { } next)
        {
            yield return $"New:      {next}, not in use yet";
            yield return $"Keep the new recovery code of {Hints.Code("key-ring", "code")}, and copy the key ring to every host now. "
                + $"Then run {CompleteCommand}.";
        }
        else if (status.SecretsWithOldKey > 0)
        {
            yield return $"The other secrets have an old key, or are damaged. {CompleteCommand} encrypts them again.";
        }

        foreach (var host in status.HostsWithoutNextKey)
            yield return $"Host '{Printable.Line(host)}' lacks the new key.";
        foreach (var secret in status.UnreadableSecrets)
            yield return $"The key ring lacks the key of the secret '{Printable.Line(secret)}'.";
    }
}
