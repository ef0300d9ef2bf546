using System.Buffers;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>Rows in a pooled array of their own. All lengths are checked at first, so that reading cannot fail.</summary>
/// <remarks>This object is not pooled: a second Dispose or a use after it can never touch the rows of another request.</remarks>
internal sealed class ResultRows : CqlRows
{
    private static readonly ResultRows s_empty = new([], 0, 0);

    private readonly int _columns;
    private byte[]? _array;
    private int _row = -1;
    private int _rowStart;

    private ResultRows(byte[] array, int columns, int count)
    {
        _array = array;
        _columns = columns;
        Count = count;
    }

    public override int Count { get; }

    /// <summary>Copies the rows.</summary>
    /// <param name="body">The response, read up to the number of rows.</param>
    /// <param name="columns">Values in each row.</param>
    public static CqlRows Read(ref BodyReader body, int columns)
    {
        int count = body.Count(bytesEach: sizeof(int) * Math.Max(1, columns));
        if (count == 0)
        {
            return s_empty;
        }

        ReadOnlySpan<byte> rows = body.Rest;
        Skip(ref body, (long)count * columns);
        rows = rows[..^body.Rest.Length];
        byte[] array = ArrayPool<byte>.Shared.Rent(rows.Length);
        rows.CopyTo(array);
        return new ResultRows(array, columns, count);
    }

    public override bool Read()
    {
        if (_row + 1 >= Count)
        {
            _row = Count;
            return false;
        }

        if (++_row > 0)
        {
            BodyReader row = Row();
            int before = row.Rest.Length;
            Skip(ref row, _columns);
            _rowStart += before - row.Rest.Length;
        }

        return true;
    }

    public override ReadOnlySpan<byte> Column(int index) => TryColumn(index, out ReadOnlySpan<byte> value) ? value : default;

    public override bool IsNull(int index) => !TryColumn(index, out _);

    protected override void Dispose(bool disposing)
    {
        if (Interlocked.Exchange(ref _array, null) is { } array)
        {
            ValuePool.Return(array);
        }
    }

    private bool TryColumn(int index, out ReadOnlySpan<byte> value)
    {
        if ((uint)_row >= (uint)Count)
        {
            throw new InvalidOperationException("There is no present row.");
        }

        BodyReader row = Row();
        if ((uint)index >= (uint)_columns)
        {
            value = default;
            return false;
        }

        Skip(ref row, index);
        return row.TryBytes(out value);
    }

    private BodyReader Row()
    {
        byte[]? array = _array;
        ObjectDisposedException.ThrowIf(array is null, this);
        return new BodyReader(array.AsSpan(_rowStart));
    }

    private static void Skip(ref BodyReader row, long values)
    {
        for (; values > 0; values--)
        {
            _ = row.Bytes();
        }
    }
}
