namespace Holdfast.Values;

/// <summary>
/// The handles of a sorted set in their order. They lie in blocks, so that an edit moves the rest of one block, and not of the whole set.
/// </summary>
internal sealed class RankedHandles
{
    /// <summary>A block is split when it has twice as many.</summary>
    private const int BlockSize = 512;

    /// <summary>There is at least one, and only a single one can be empty.</summary>
    private readonly List<List<int>> _blocks = [];

    /// <summary>The rank of the first handle of each block.</summary>
    private readonly List<int> _starts = [];

    public RankedHandles(ReadOnlySpan<int> handles)
    {
        for (var start = 0; start == 0 || start < handles.Length; start += BlockSize)
        {
            _blocks.Add([.. handles[start..Math.Min(start + BlockSize, handles.Length)]]);
            _starts.Add(start);
        }
    }

    public IEnumerable<int> All => _blocks.SelectMany(block => block);

    public int this[int rank]
    {
        get
        {
            var (block, offset) = Locate(rank);
            return _blocks[block][offset];
        }
    }

    /// <param name="rank">The rank that the handle then has.</param>
    public void Insert(int rank, int handle)
    {
        var (block, offset) = Locate(rank);
        var handles = _blocks[block];
        handles.Insert(offset, handle);
        ShiftAfter(block, 1);
        if (handles.Count == 2 * BlockSize)
        {
            _blocks.Insert(block + 1, handles[BlockSize..]);
            _starts.Insert(block + 1, _starts[block] + BlockSize);
            handles.RemoveRange(BlockSize, BlockSize);
        }
    }

    public void RemoveRange(int start, int count)
    {
        while (count > 0)
        {
            var (block, offset) = Locate(start);
            var removed = Math.Min(count, _blocks[block].Count - offset);
            _blocks[block].RemoveRange(offset, removed);
            ShiftAfter(block, -removed);
            count -= removed;
            if (_blocks[block].Count == 0 && _blocks.Count > 1)
            {
                _blocks.RemoveAt(block);
                _starts.RemoveAt(block);
            }
        }
    }

    private (int Block, int Offset) Locate(int rank)
    {
        var found = _starts.BinarySearch(rank);
        var block = found >= 0 ? found : ~found - 1;
        return (block, rank - _starts[block]);
    }

    private void ShiftAfter(int block, int places)
    {
        for (var later = block + 1; later < _starts.Count; later++)
        {
            _starts[later] += places;
        }
    }
}
