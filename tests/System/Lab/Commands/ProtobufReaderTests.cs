using System.Text;
using Masterplan.Lab.Linux;
using Masterplan.Tests.Support;

namespace Masterplan.Lab.Tests.Commands;

/// <summary>The stand-in for crictl reads containerd's answers with protobuf.awk.</summary>
public sealed class ProtobufReaderTests
{
    private const string Read = """od -An -v -tu1 -w256 "$0" | LC_ALL=C awk -v paths="1 2.1 3 9" -v each=1 -f "$1" """;

    [Fact]
    public async Task Named_fields_of_each_item_are_printed_whatever_their_order_and_their_neighbours()
    {
        var file = Path.GetTempFileName();
        for (var seed = 1; seed <= 100; seed++)
        {
            var random = new Random(seed);
            var items = Enumerable.Range(0, random.Next(4)).Select(_ => Item.Of(random)).ToList();
            byte[] answer = [0, 0, 0, 0, 0, .. items.SelectMany(item => Unknown(random).Concat(Bytes(1, item.Encode(random))))];
            File.WriteAllBytes(file, answer);

            var printed = await Tool.RunAsync("sh", "-c", Read, file, Repository.PathOf("tools/Lab/Packed/protobuf.awk"));

            printed.ShouldBe(string.Concat(items.Select(item => $"{item.Id}\t{item.Name}\t{item.State}\t\n")), $"seed {seed}");
        }

        File.Delete(file);
    }

    private static byte[] Varint(long value) => value < 128 ? [(byte)value] : [(byte)((value & 127) | 128), .. Varint(value >> 7)];

    private static byte[] Integer(int field, long value) => [.. Varint(field << 3), .. Varint(value)];

    private static byte[] Bytes(int field, byte[] content) => [.. Varint((field << 3) | 2), .. Varint(content.Length), .. content];

    /// <summary>A field that nobody asks for, with one of the four wire types.</summary>
    private static byte[] Unknown(Random random)
    {
        var (field, content) = (random.Next(10, 5000), new byte[300]);
        random.NextBytes(content);
        return random.Next(4) switch
        {
            0 => Integer(field, random.NextInt64()),
            1 => [.. Varint((field << 3) | 1), .. content[..8]],
            2 => Bytes(field, content[..random.Next(300)]),
            _ => [.. Varint((field << 3) | 5), .. content[..4]],
        };
    }

    private sealed record Item(string Id, string Name, int State)
    {
        public static Item Of(Random random) => new(Text(random), Text(random), random.Next() >> random.Next(31));

        public byte[] Encode(Random random)
        {
            byte[][] fields =
            [
                Bytes(1, Encoding.UTF8.GetBytes(Id)),
                Bytes(2, [.. Unknown(random), .. Bytes(1, Encoding.UTF8.GetBytes(Name))]),
                Integer(3, State),
                Unknown(random),
            ];
            random.Shuffle(fields);
            return [.. fields.SelectMany(field => field)];
        }

        private static string Text(Random random) => new(random.GetItems("az09 %\\-ü".AsSpan(), random.Next(200)));
    }
}
