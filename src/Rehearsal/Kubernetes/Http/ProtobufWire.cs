namespace Masterplan.Rehearsal.Kubernetes.Http;

/// <summary>One field of a protobuf message. Kubernetes uses only varints, and bytes with a length.</summary>
internal sealed record ProtobufWire(long Number, long Varint, byte[] Bytes)
{
    public string Text => Encoding.UTF8.GetString(Bytes);

    /// <summary>The field with this number inside this message. One that is left out has its zero value.</summary>
    public ProtobufWire this[int number] => Fields().LastOrDefault(inner => inner.Number == number) ?? new(number, 0, []);

    public IEnumerable<ProtobufWire> Fields()
    {
        using var reader = new BinaryReader(new MemoryStream(Bytes));
        while (reader.BaseStream.Position < Bytes.Length)
        {
            var tag = reader.Read7BitEncodedInt64();
            var value = reader.Read7BitEncodedInt64();
            yield return (tag & 7) switch
            {
                0 => new(tag >> 3, value, []),
                2 when value >= 0 && value <= Bytes.Length - reader.BaseStream.Position => new(tag >> 3, 0, reader.ReadBytes((int)value)),
                _ => throw new FormatException($"field {tag >> 3} has a wrong type or length"),
            };
        }
    }
}
