using System.IO.Compression;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Hosting.Copies;

namespace Masterplan.Server.Exports;

internal sealed class ExportReader
{
    private readonly Stream _file;
    private readonly string _name;
    private readonly byte[] _headerBytes;

    public ExportReader(Stream file, string name)
    {
        (_file, _name) = (file, name);
        (Header, _headerBytes) = ExportHeader.Read(file, name);
    }

    public ExportHeader Header { get; }

    public ExportKey Open(string passphrase)
    {
        var key = new ExportKey(passphrase, Header, _headerBytes);
        var proof = new byte[ExportKey.ProofLength];
        _file.Position = _headerBytes.Length;
        _file.ReadAtLeast(proof, proof.Length, throwOnEndOfStream: false);
        return CryptographicOperations.FixedTimeEquals(proof, key.Proof)
            ? key
            : throw new SecretException($"The passphrase does not open '{_name}', "
                + "or the file's beginning is damaged. Nothing was changed. Use the passphrase that it was exported with.");
    }

    public async Task CheckAsync(ExportKey key, CancellationToken cancellationToken)
    {
        foreach (var table in Tables(key))
            await table.Rows.CountAsync(cancellationToken);
    }

    /// <summary>Read all rows of a table before the next one. The last step fails if the content is not complete.</summary>
    public IEnumerable<TableRows> Tables(ExportKey key)
    {
        _file.Position = _headerBytes.Length + ExportKey.ProofLength;
        using var chunks = new Chunks(key, _name);
        using var opened = new CryptoStream(_file, chunks, CryptoStreamMode.Read, leaveOpen: true);
        using var unpacked = new GZipStream(opened, CompressionMode.Decompress);
        using var content = new ExportContent(unpacked, _name);
        var counts = new Dictionary<string, long>(StringComparer.Ordinal);
        var kind = content.Kind();
        while (kind == RowKind.Table)
        {
            var table = content.Name();
            var columns = content.List(content.Name);
            counts[table] = 0;
            yield return new(table, columns, Rows().ToAsyncEnumerable());

            IEnumerable<object?[]> Rows()
            {
                while ((kind = content.Kind()) == RowKind.Row)
                {
                    counts[table]++;
                    yield return [.. columns.Select(_ => content.Value())];
                }
            }
        }

        var expected = kind == RowKind.End ? content.List(() => (Table: content.Name(), Rows: content.Number())) : [];
        if (kind != RowKind.End || !content.IsAtEnd() || opened.ReadByte() != -1 || expected.Count != counts.Count
            || expected.Any(count => counts.GetValueOrDefault(count.Table, -1) != count.Rows))
            throw new ExportException($"The content of '{_name}' is not what its end says. Nothing was changed. Use another copy of it.");
    }
}

/// <summary>The key of a file, and a proof that passphrase and header belong together.</summary>
internal sealed class ExportKey
{
    public const int ProofLength = 32;
    private const int KeyLength = 32;

    public ExportKey(string passphrase, ExportHeader header, byte[] headerBytes)
    {
        var bytes = Rfc2898DeriveBytes.Pbkdf2(passphrase.Normalize(), header.Salt, header.Rounds, HashAlgorithmName.SHA512,
            KeyLength + ProofLength);
        (Key, Proof) = (bytes[..KeyLength], HMACSHA256.HashData(bytes[KeyLength..], headerBytes));
    }

    public byte[] Key { get; }

    public byte[] Proof { get; }
}

internal enum RowKind : byte
{
    Table = 1,
    Row = 2,
    End = 3,
}
