using System.IO.Compression;
using System.Security.Cryptography;
using CsCheck;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Setup;
using Masterplan.Server.Exports;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Server.Exports;

/// <summary>Whoever knows the passphrase can encrypt anything.</summary>
public sealed class ExportContentTests
{
    private static readonly ExportHeader Header = ExportFile.Header() with { Salt = new byte[32] };
    private static readonly ExportKey Key = new(ExportFile.Passphrase, Header, Header.ToBytes());

    private static readonly Gen<object?[][]> Rows = Gen.OneOf<object?>(
        Gen.Const(() => (object?)null),
        Gen.Bool.Select(object? (flag) => flag),
        Gen.Long.Select(object? (number) => number),
        Gen.Double.Select(object? (number) => number),
        Gen.Char['\0', '\ud7ff'].Array[0, 20].Select(object? (text) => new string(text)),
        Gen.Byte.Array[0, 20].Select(object? (bytes) => bytes)).Array[2].Array[0, 5];

    private static readonly Gen<byte[]> Insertions =
        Gen.OneOf<byte[]>(Gen.Byte.Array[0, 3], Gen.OneOf(new byte[][] { [255, 255, 255, 255, 7], [255, 255, 255, 255, 15], [128, 128, 128, 128, 1] }));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Any_rows_are_read_as_they_were_written() => Rows.HoldsAsync(200, async rows =>
        (await ReadAsync(await WriteAsync(rows))).ShouldBe(rows));

    [Fact]
    public async Task A_value_that_is_longer_than_several_chunks_is_read_whole()
    {
        var text = string.Concat(Enumerable.Range(0, 100_000));
        (await ReadAsync(await WriteAsync([[text, 1L]]))).Single().ShouldBe([text, 1L]);
    }

    [Fact]
    public async Task Any_file_is_read_or_refused()
    {
        var file = await WriteAsync([["text", 1L]]);
        await Gen.OneOf<byte[]>(Gen.Byte.Array[0, 60], Gen.Const(file).Damaged(Insertions)).HoldsAsync(500, ReadOrRefuseAsync);
    }

    [Fact]
    public async Task Any_encrypted_content_is_read_or_refused()
    {
        var content = Opened(await WriteAsync([["text", 1L], [new byte[] { 1, 2 }, 0.5], [null, true]]));
        var packed = Gen.OneOf<byte[]>(Gen.Byte.Array[0, 30], Gen.Const(content).Damaged(Insertions)).Select(Packed);
        await Gen.OneOf<byte[]>(packed, packed.Damaged(Insertions)).Select(Encrypted).HoldsAsync(2_000, ReadOrRefuseAsync);
    }

    [Theory]
    [InlineData(3, "Unknown", "Name")]
    [InlineData(2, "Unknown", "Name")]
    [InlineData(2, "Documents", "Name\") VALUES (1); DROP TABLE Audit; --")]
    [InlineData(0, "Clusters", "Name")]
    [InlineData(0, "Documents", "Name")]
    public async Task An_import_of_other_tables_or_columns_is_refused_and_changes_nothing(int schema, string table, string column)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "export");
        var header = Header with { Schema = schema, Schemas = [] };
        await File.WriteAllBytesAsync(path, await ExportFile.WriteAsync(header, ExportFile.Table(table, [column], [1L])), Token);
        await using var place = await DataPlace.OpenAsync(new DataFolder(folder.Path), StoreSettings.Embedded, Token);
        var refusal = await Should.ThrowAsync<ExportException>(new DataImport(place).ReadAsync(new(path), () => ExportFile.Passphrase, Token));
        refusal.Message.ShouldContain("is malformed");
        (await place.HeldAsync(Token)).ShouldBeEmpty();
    }

    private static Task<byte[]> WriteAsync(object?[][] rows) => ExportFile.WriteAsync(Header, ExportFile.Table("One", ["A", "B"], rows));

    private static async Task<List<object?[]>> ReadAsync(byte[] file)
    {
        var reader = new ExportReader(new MemoryStream(file), "file");
        var rows = new List<object?[]>();
        foreach (var table in reader.Tables(reader.Open(ExportFile.Passphrase)))
            rows.AddRange(await table.Rows.ToListAsync(Token));
        return rows;
    }

    private static async Task ReadOrRefuseAsync(byte[] file)
    {
        try
        {
            await ReadAsync(file);
        }
        catch (Exception refusal) when (refusal is ExportException or SecretException)
        {
            refusal.Message.ShouldContain("Nothing was changed.");
        }
    }

    private static byte[] Opened(byte[] file)
    {
        using var chunks = new Chunks(Key, "file");
        var encrypted = new MemoryStream(file[(Header.ToBytes().Length + ExportKey.ProofLength)..]);
        using var unpacked = new GZipStream(new CryptoStream(encrypted, chunks, CryptoStreamMode.Read), CompressionMode.Decompress);
        using var content = new MemoryStream();
        unpacked.CopyTo(content);
        return content.ToArray();
    }

    private static byte[] Packed(byte[] content)
    {
        using var packed = new MemoryStream();
        using (var packing = new GZipStream(packed, CompressionLevel.Fastest))
            packing.Write(content);
        return packed.ToArray();
    }

    private static byte[] Encrypted(byte[] packed)
    {
        using var chunks = new Chunks(Key);
        return [.. Header.ToBytes(), .. Key.Proof, .. chunks.TransformFinalBlock(packed, 0, packed.Length)];
    }
}
