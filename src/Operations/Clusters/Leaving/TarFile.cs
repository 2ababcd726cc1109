namespace Masterplan.Operations.Clusters.Leaving;

/// <summary>The parts are read while they are written. The size is in bytes.</summary>
internal sealed record TarMember(string Name, long Size, string Sha256, IEnumerable<byte[]> Parts)
{
    public static TarMember OfText(string name, string text)
    {
        var content = Encoding.UTF8.GetBytes(text);
        return new(name, content.Length, Convert.ToHexStringLower(SHA256.HashData(content)), [content]);
    }
}

/// <summary>
/// One folder in POSIX's ustar format, whose files only their owner can read.
/// .NET's TarWriter neither knows its length in advance, nor takes a file in parts.
/// </summary>
internal sealed class TarFile(string folder, DateTimeOffset time, IReadOnlyList<TarMember> members)
{
    private const int Block = 512;
    private const int End = 2 * Block;

    public long Length => members.Sum(member => Block + member.Size + PaddingOf(member)) + End;

    public async Task WriteAsync(Stream target, CancellationToken cancellationToken)
    {
        foreach (var member in members)
        {
            await target.WriteAsync(HeaderOf(member), cancellationToken);
            foreach (var part in member.Parts)
                await target.WriteAsync(part, cancellationToken);
            await target.WriteAsync(new byte[PaddingOf(member)], cancellationToken);
        }

        await target.WriteAsync(new byte[End], cancellationToken);
    }

    private static long PaddingOf(TarMember member) => (Block - (member.Size % Block)) % Block;

    private static string Octal(long number, int digits) => Convert.ToString(number, 8).PadLeft(digits, '0');

    private byte[] HeaderOf(TarMember member)
    {
        var header = new byte[Block];
        Put(0..100, member.Name);
        Put(100..108, "0000600");
        Put(108..116, "0000000");
        Put(116..124, "0000000");
        Put(124..136, Octal(member.Size, 11));
        Put(136..148, Octal(time.ToUnixTimeSeconds(), 11));
        Put(156..157, "0");
        Put(257..263, "ustar");
        Put(263..265, "00");
        Put(345..500, folder);

        // The checksum counts its own field as spaces.
        Put(148..156, new string(' ', 8));
        Put(148..156, Octal(header.Sum(value => value), 6) + '\0');
        return header;

        void Put(Range field, string text) => Encoding.ASCII.GetBytes(text, header.AsSpan(field));
    }
}
