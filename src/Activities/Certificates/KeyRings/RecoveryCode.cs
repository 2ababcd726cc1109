using System.Buffers.Text;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>
/// A key ring as one line, which fits into a password manager. Unlike a passphrase, it cannot be guessed by somebody who has stolen
/// the bucket, and it needs no further object there.
/// </summary>
internal static class RecoveryCode
{
    private const string Prefix = "masterplan1-";
    private const int ChecksumSize = 4;

    public static string Of(KeySet ring)
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        foreach (var key in ring.Keys.OrderBy(key => key.Number).ThenBy(key => key.Id))
        {
            writer.Write(key.Id.ToByteArray());
            writer.Write7BitEncodedInt(key.Number);
            writer.Write7BitEncodedInt64(key.CreatedAt.ToUnixTimeSeconds());
            writer.Write7BitEncodedInt(key.Secret.Length);
            writer.Write(key.Secret);
        }

        writer.Write(ChecksumOf(content.ToArray()));
        return Prefix + Base64Url.EncodeToString(content.ToArray());
    }

    /// <summary>Line breaks and spaces do not count.</summary>
    public static List<RingKey> Read(string code, KeySet ring)
    {
        using var reader = new BinaryReader(new MemoryStream(ContentOf(string.Concat(code.Where(letter => !char.IsWhiteSpace(letter))))));
        var keys = new List<RingKey>();
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            var id = new Guid(reader.ReadBytes(16));
            var number = reader.Read7BitEncodedInt();
            var createdAt = DateTimeOffset.FromUnixTimeSeconds(reader.Read7BitEncodedInt64());
            keys.Add(ring.Rebuild(new(id, number, createdAt), secret: reader.ReadBytes(reader.Read7BitEncodedInt())));
        }

        return keys;
    }

    private static byte[] ContentOf(string code)
    {
        if (!code.StartsWith(Prefix, StringComparison.Ordinal))
            throw Refusal($"It does not begin with {Prefix}.");

        var bytes = Base64Url.IsValid(code.AsSpan(Prefix.Length)) ? Base64Url.DecodeFromChars(code.AsSpan(Prefix.Length)) : [];
        if (bytes.Length <= ChecksumSize || !ChecksumOf(bytes[..^ChecksumSize]).SequenceEqual(bytes.AsSpan(^ChecksumSize)))
            throw Refusal("It is cut off or mistyped.");

        return bytes[..^ChecksumSize];
    }

    private static byte[] ChecksumOf(byte[] content) => SHA256.HashData(content)[..ChecksumSize];

    private static ConfigurationException Refusal(string problem) => new("The recovery code", "", $"{problem} Nothing was changed.");
}
