using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Server.Exports;

namespace Masterplan.Host.Commands;

/// <summary>They work on this machine's files, because no route gives the key ring away.</summary>
internal static class RecoveryCodeCommands
{
    public static Command Code() =>
        CommonOptions.Create("code", "Print the recovery code: this machine's key ring in one line.").Running(PrintAsync);

    public static Command Restore() =>
        CommonOptions.Create("restore", "Add the keys of a recovery code, read from standard input, to this machine's key ring.")
            .Running(RestoreAsync);

    private static Task<int> PrintAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var folder = FolderOf(parsed);
        var ring = folder.ReadFiles();
        if (ring.Keys.Count == 0)
            throw new ConfigurationException($"The key ring '{folder.Path}'", "", "It has no key. Run this as the user of the server.");

        var code = RecoveryCode.Of(ring);
        parsed.Print([new { code }], () => Console.WriteLine(code));
        return Task.FromResult(ExitCodes.Success);
    }

    private static Task<int> RestoreAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var code = Console.IsInputRedirected ? UserInput.Secret("The recovery code") : Passphrase.ReadHidden("Recovery code: ");
        var folder = FolderOf(parsed);
        var ring = folder.ReadFiles();
        var added = RecoveryCode.Read(code, ring).FindAll(key => ring.Find(key.Id) is null);
        added.ForEach(folder.Add);

        var text = $"The key ring '{folder.Path}' has the code's keys. Next: {Hints.Line("backup", "NAME", "--fetch", "BUCKET")}";
        parsed.Print([new { folder = folder.Path, added = added.Count }], () => Console.WriteLine(text));
        return Task.FromResult(ExitCodes.Success);
    }

    private static KeyRingFolder FolderOf(ParseResult parsed) =>
        new(KeyRing.Folder(new DataFolder(DataFolder.Choose(parsed.GetValue(CommonOptions.Data)))));
}
