using System.Text;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>The strings of a command. The first is its name. The bytes are borrowed from the buffer that the command was read from.</summary>
public readonly struct Arguments(ReadOnlyMemory<byte>[] strings)
{
    /// <summary>The memory of each string besides its bytes.</summary>
    public const int OverheadBytes = 40;

    public int Count => strings.Length;

    public long Size
    {
        get
        {
            long size = 0;
            foreach (var text in strings)
            {
                size += text.Length + OverheadBytes;
            }

            return size;
        }
    }

    public ReadOnlyMemory<byte> this[int index] => strings[index];

    /// <summary>A command of Holdfast's own.</summary>
    public static Arguments Of(params string[] words) =>
        new(Array.ConvertAll(words, word => (ReadOnlyMemory<byte>)Encoding.Latin1.GetBytes(word)));

    /// <summary>The strings from an index on.</summary>
    public ArraySegment<ReadOnlyMemory<byte>> From(int index) => new(strings, index, strings.Length - index);

    /// <summary>Whether there is an argument at the index, and it is this word in any case.</summary>
    public bool Is(int index, ReadOnlySpan<byte> word) =>
        index < strings.Length && Ascii.EqualsIgnoreCase(strings[index].Span, word);

    /// <summary>An argument in capitals, to compare it with the names of options. Empty for one that is too long to be such a name.</summary>
    public string WordAt(int index) =>
        strings[index].Length > 32 ? "" : Encoding.Latin1.GetString(strings[index].Span).ToUpperInvariant();

    /// <summary>The same strings in memory of their own.</summary>
    public Arguments Copy() => new(Array.ConvertAll(strings, text => (ReadOnlyMemory<byte>)text.ToArray()));
}
