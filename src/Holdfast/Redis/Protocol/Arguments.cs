using System.Text;

namespace Holdfast.Redis.Protocol;

/// <summary>The strings of a command. The first is its name. The bytes are borrowed from the buffer that the command was read from.</summary>
internal readonly struct Arguments(ReadOnlyMemory<byte>[] strings)
{
    public int Count => strings.Length;

    public ReadOnlyMemory<byte> this[int index] => strings[index];

    /// <summary>Whether there is an argument at the index, and it is this word in any case.</summary>
    public bool Is(int index, ReadOnlySpan<byte> word) =>
        index < strings.Length && Ascii.EqualsIgnoreCase(strings[index].Span, word);
}
