using System.Globalization;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>A reply as it was on the wire, with its items if it has such.</summary>
/// <param name="Head">All bytes before the first item.</param>
internal sealed record WireReply(string Head, IReadOnlyList<WireReply> Items)
{
    public char Kind => Head[0];

    public long Number => NumberIn(Head);

    public static WireReply Parse(string bytes)
    {
        var position = 0;
        return Read(bytes, ref position);
    }

    public override string ToString() => Head + string.Concat(Items);

    private static long NumberIn(string line) => long.Parse(line.AsSpan(1, line.IndexOf('\r') - 1), CultureInfo.InvariantCulture);

    private static WireReply Read(string bytes, ref int position)
    {
        var start = position;
        position = bytes.IndexOf('\n', start) + 1;
        var line = bytes[start..position];
        if (line[0] is '$' or '=' && NumberIn(line) >= 0)
        {
            position += (int)NumberIn(line) + 2;
        }

        var head = bytes[start..position];
        var count = line[0] is '*' or '~' or '%' or '>' ? NumberIn(line) * (line[0] == '%' ? 2 : 1) : 0;
        List<WireReply> items = [];
        while (items.Count < count)
        {
            items.Add(Read(bytes, ref position));
        }

        return new(head, items);
    }
}
