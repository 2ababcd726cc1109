using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Server.Exports;

internal sealed class DataExport(DataPlace place, TimeProvider clock)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Of the derivation of the key from the passphrase.</summary>
    public int Rounds { get; init; } = ExportHeader.Iterations;

    public static void Check(FileInfo file, bool replaces)
    {
        if (Directory.Exists(file.FullName) || file.Directory is not { Exists: true })
            throw Refusal($"'{file.FullName}' cannot be "
                + $"written: {(file.Directory is { Exists: true } ? "it is a folder" : "its folder does not exist")}.");
        if (file.Exists && !replaces)
            throw Refusal($"'{file.FullName}' exists already and was not changed. Name another file, or add --force to replace it.");
    }

    public async Task<(long Rows, long RunsUnderWay)> WriteAsync(
        FileInfo file, string passphrase, bool replaces, CancellationToken cancellationToken)
    {
        Check(file, replaces);
        var (underWay, tables) = await place.SnapshotAsync(cancellationToken);
        var beside = $"{file.FullName}.{Guid.NewGuid():n}.part";
        try
        {
            long rows;
            await using (var stream = new FileStream(beside,
                new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly }))
            {
                var header = ExportHeader.New(place.Schema, underWay, clock, Rounds);
                rows = await ExportWriter.WriteAsync(stream, header, passphrase, tables, cancellationToken);
                stream.Flush(flushToDisk: true);
            }

            File.Move(beside, file.FullName, replaces);
            return (rows, underWay);
        }
        catch (DbException exception)
        {
            throw place.Explain(exception);
        }
        finally
        {
            File.Delete(beside);
        }
    }

    private static ConfigurationException Refusal(string message) => new("The export", "", message);
}

internal sealed class DataImport(DataPlace place)
{
    public async Task<(long Rows, ExportHeader Header)> ReadAsync(
        FileInfo file, Func<string> passphrase, CancellationToken cancellationToken)
    {
        if (!file.Exists)
            throw new ConfigurationException("The import", "", $"'{file.FullName}' does not exist.");
        try
        {
            await using var stream = file.OpenRead();
            var export = new ExportReader(stream, file.FullName);
            export.Header.RefuseNewer(file.FullName, place.Schema);
            // Before the passphrase is asked for, and again when the tables are filled.
            await place.RefuseFullAsync(cancellationToken);
            var key = export.Open(passphrase());
            await export.CheckAsync(key, cancellationToken);
            return (await FillAsync(export, key, file.FullName, cancellationToken), export.Header);
        }
        catch (DbException exception)
        {
            throw place.Explain(exception);
        }
    }

    private async Task<long> FillAsync(ExportReader export, ExportKey key, string file, CancellationToken cancellationToken)
    {
        try
        {
            return await place.FillAsync(export.Header.Schema, export.Tables(key).ToAsyncEnumerable(), cancellationToken);
        }
        // An unknown table, or rows of format 0 without the columns and types that their conversion reads.
        catch (Exception exception) when (exception is InvalidOperationException or InvalidCastException or IndexOutOfRangeException
            or NullReferenceException or ArgumentException or JsonException)
        {
            throw ExportContent.Malformed(file, exception);
        }
    }
}
