using System.Collections;
using System.Runtime.InteropServices;

namespace Holdfast.Values.Paging;

/// <summary>The children of a branch. A command visits one of dozens, so a child stays in its stored form until the indexer returns it.</summary>
public sealed class ChildList : IReadOnlyList<Page>
{
    /// <summary>Null for a child in its stored form.</summary>
    private readonly List<Page?> _pages;
    private readonly int _height;
    private readonly ReadOnlyMemory<byte> _branch;
    private readonly Place[] _places = [];

    public ChildList(List<Page> pages) => _pages = pages!;

    /// <param name="height">That of the children.</param>
    public ChildList(int height, ReadOnlyMemory<byte> branch, Place[] places)
    {
        (_height, _branch, _places, _pages) = (height, branch, places, new(places.Length));
        CollectionsMarshal.SetCount(_pages, places.Length);
    }

    public int Count => _pages.Count;

    public Page this[int index] => _pages[index] ??= PageFormat.DecodeChild(StoredAt(index), _height);

    /// <summary>Null if the child is still in its stored form, and so unchanged.</summary>
    public Page? VisitedAt(int index) => _pages[index];

    /// <summary>Only for a child that was not visited.</summary>
    public ReadOnlyMemory<byte> StoredAt(int index) => _branch[_places[index].Start.._places[index].End];

    public ReadOnlyMemory<byte> LowKeyAt(int index) => _pages[index]?.LowKey ?? PageFormat.LowKeyOf(StoredAt(index));

    public int RowCountAt(int index) => _pages[index]?.Count ?? _places[index].RowCount;

    /// <summary>Returns the list itself, to add or remove children.</summary>
    public List<Page> Edit()
    {
        for (var index = 0; index < Count; index++)
        {
            _ = this[index];
        }

        return _pages!;
    }

    public IEnumerator<Page> GetEnumerator() => Edit().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Where a child lies in the bytes of its branch.</summary>
    public readonly record struct Place(int Start, int End, int RowCount);
}
