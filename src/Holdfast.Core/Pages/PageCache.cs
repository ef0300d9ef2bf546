using Holdfast.Storage.Systems;
using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>Keeps decrypted pages by their addresses, in tables of a fixed size. Thread-safe.</summary>
/// <remarks>An address comes from a root, and names one version. So the cache is never outdated, also across instances.</remarks>
public sealed class PageCache
{
    private const int MaxPageBytes = 4 * 1024;

    /// <summary>Each command needs branches, so leaves cannot displace them.</summary>
    private readonly Place?[] _branches = new Place?[MemoryBudget.OfProcess.Fit(8 * 1024)];
    private readonly Place?[] _leaves = new Place?[MemoryBudget.OfProcess.Fit(24 * 1024)];

    public byte[]? Find(long collection, PageAddress address) =>
        PlaceOf(_branches, collection, address)?.Read(collection, address)
        ?? PlaceOf(_leaves, collection, address)?.Read(collection, address);

    public void Add(long collection, PageAddress address, byte[] bytes)
    {
        if (bytes.Length <= MaxPageBytes)
        {
            var table = PageFormat.HeightOf(bytes) > 0 ? _branches : _leaves;
            (PlaceOf(table, collection, address) ??= new()).Write(collection, address, bytes);
        }
    }

    /// <summary>A new version takes the place of the old one.</summary>
    private static ref Place? PlaceOf(Place?[] table, long collection, PageAddress address) =>
        ref table[unchecked((uint)(collection + address.Number)) % (uint)table.Length];

    /// <summary>Reuses its buffer. Most pages stay for seconds, so the garbage collector would copy an array of each twice.</summary>
    private sealed class Place
    {
        private const int BufferStep = 512;

        private readonly Lock _lock = new();
        private (long Collection, PageAddress Address) _page;
        private byte[] _buffer = [];
        private int _length;

        public byte[]? Read(long collection, PageAddress address)
        {
            lock (_lock)
            {
                return _page == (collection, address) ? _buffer[.._length] : null;
            }
        }

        public void Write(long collection, PageAddress address, byte[] bytes)
        {
            lock (_lock)
            {
                if (_buffer.Length < bytes.Length)
                {
                    _buffer = new byte[(bytes.Length + BufferStep - 1) / BufferStep * BufferStep];
                }

                bytes.CopyTo(_buffer, 0);
                (_page, _length) = ((collection, address), bytes.Length);
            }
        }
    }
}
