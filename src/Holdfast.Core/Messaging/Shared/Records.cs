namespace Holdfast.Messaging.Shared;

/// <summary>The values of the entries that carry messages: a number of records, and the records.</summary>
/// <remarks>Another layout needs other keys, because instances of two releases share the entries during an upgrade.</remarks>
internal static class Records
{
    public static byte[] Write<T>(IReadOnlyCollection<T> records, Action<BinaryWriter, T> write)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        writer.Write7BitEncodedInt(records.Count);
        foreach (var record in records)
        {
            write(writer, record);
        }

        return bytes.ToArray();
    }

    /// <param name="bytes">Null for a missing entry, which has no records.</param>
    public static List<T> Read<T>(byte[]? bytes, Func<BinaryReader, T> read) => Read(bytes, read, out _);

    /// <param name="rest">What follows the records.</param>
    public static List<T> Read<T>(byte[]? bytes, Func<BinaryReader, T> read, out ReadOnlyMemory<byte> rest)
    {
        using BinaryReader reader = new(new MemoryStream(bytes ??= [0]));
        List<T> records = [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => read(reader))];
        rest = bytes.AsMemory((int)reader.BaseStream.Position);
        return records;
    }

    public static void WriteString(this BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        writer.Write(bytes);
    }

    public static byte[] ReadByteString(this BinaryReader reader) => reader.ReadBytes(reader.Read7BitEncodedInt());

    public static void Write(this BinaryWriter writer, Topic topic)
    {
        writer.Write((byte)topic.Kind);
        writer.WriteString(topic.Name.Span);
    }

    public static Topic ReadTopic(this BinaryReader reader) => new((TopicKind)reader.ReadByte(), reader.ReadByteString());
}
