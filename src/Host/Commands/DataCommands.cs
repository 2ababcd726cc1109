using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Server.Exports;

namespace Masterplan.Host.Commands;

internal static class DataCommands
{
    private static readonly Argument<FileInfo> File = new("file") { Description = "The file." };
    private static readonly Option<FileInfo?> PassphraseFile = CommonOptions.Of<FileInfo?>("--passphrase-file", "FILE",
        "Read the passphrase from this file (default: MASTERPLAN_EXPORT_PASSPHRASE, else asked for).");
    private static readonly Option<bool> Force = CommonOptions.Of<bool>("--force", null, "Replace the file if it exists.");

    public static Command Export() => CommonOptions.Create("export",
        "Write everything that Masterplan keeps into one file, encrypted with a passphrase. Hosts may work meanwhile.",
        File, PassphraseFile, Force).Running(ExportAsync);

    public static Command Import() => CommonOptions.Create("import",
        "Fill an empty data folder, or PostgreSQL database, from a file that `export` wrote; all or nothing.",
        File, PassphraseFile).Running(ImportAsync);

    public static Command Migrate() => CommonOptions.Create("migrate",
        "Copy a data folder into the database of MASTERPLAN_POSTGRES, runs under way included. The folder stays as it was.",
        Choice("--from", "sqlite"), Choice("--to", "postgres")).Running(MigrateAsync);

    private static async Task<int> ExportAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var folder = parsed.Folder();
        var (file, force) = (parsed.GetValue(File)!, parsed.GetValue(Force));
        DataExport.Check(file, force);
        var passphrase = Passphrase.Ask(parsed.GetValue(PassphraseFile), isNew: true);
        await using var place = await DataPlace.OpenAsync(folder, StoreSettings.Read(folder), cancellationToken);
        await place.RefuseEmptyAsync(cancellationToken);
        var entry = place.Audit.Command($"export {file.FullName}");
        var intent = await place.Audit.BeginAsync(entry);
        var (rows, underWay) = await new DataExport(place, Surroundings.Current.Clock)
                .WriteAsync(file, passphrase, force, cancellationToken);
        await place.Audit.AddAsync(entry, intent);
        var bytes = new FileInfo(file.FullName).Length;
        parsed.Print(
            new { file = file.FullName, rows, runsUnderWay = underWay, bytes },
            $"'{file.FullName}' holds {rows} rows in {bytes} bytes; {(underWay == 1 ? "1 run was" : $"{underWay} runs were")} under way. "
                + "Keep the passphrase elsewhere: without it nobody can read the file.");
        return ExitCodes.Success;
    }

    private static async Task<int> ImportAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var folder = parsed.Folder();
        var settings = StoreSettings.Read(folder);
        var file = parsed.GetValue(File)!;
        using var hold = settings.IsShared ? null : folder.Take("import", Surroundings.Current.Clock);
        await using var place = await DataPlace.OpenAsync(folder, settings, cancellationToken);
        var (rows, header) = await new DataImport(place)
            .ReadAsync(file, () => Passphrase.Ask(parsed.GetValue(PassphraseFile), isNew: false), cancellationToken);
        await place.Audit.AddAsync(place.Audit.Command($"import {file.FullName} of {header.MadeAt:u}"));
        parsed.Print(
            new { file = file.FullName, rows, runsUnderWay = header.RunsUnderWay, madeAt = header.MadeAt },
            $"{rows} rows of {header.MadeAt:u} are in "
                + $"place; {(header.RunsUnderWay == 1 ? "1 run continues" : $"{header.RunsUnderWay} runs continue")} at the next start. "
                + $"Stop the original host first. {Hints.Code("status")} shows whether a cluster has changed since the export.");
        return ExitCodes.Success;
    }

    private static async Task<int> MigrateAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var folder = parsed.Folder();
        var postgres = StoreSettings.Read(folder).Postgres ?? throw new ConfigurationException("The setting MASTERPLAN_POSTGRES",
            "", "It is not set. It names the database to copy the folder to, as 'Host=db;Database=masterplan;Username=masterplan'.");
        using var hold = folder.Take("migrate", Surroundings.Current.Clock);
        await using var from = await DataPlace.OpenAsync(folder, StoreSettings.Embedded, cancellationToken);
        await using var to = await DataPlace.OpenAsync(folder, new StoreSettings(postgres, null), cancellationToken);
        var copied = await to.FillAsync(from.Schema, (await from.SnapshotAsync(cancellationToken)).Tables, cancellationToken);
        await to.Audit.AddAsync(to.Audit.Command($"migrate {folder.Root}"));
        Console.WriteLine($"{copied} rows were "
            + $"copied; '{folder.Root}' stays as it was. With MASTERPLAN_POSTGRES set, the next start continues the runs under way.");
        return ExitCodes.Success;
    }

    private static Option<string> Choice(string name, string only) =>
        CommonOptions.Of<string>(name, only, $"Always {only}.", isRequired: true, only: only);
}
