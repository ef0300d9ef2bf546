using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Holdfast.Sessions;

namespace Holdfast.Transactions;

/// <summary>The keys of a transaction, in the order of their first use. Most transactions have one key, which needs no hash table.</summary>
/// <remarks>A mutable struct: keep it in a field that is not readonly.</remarks>
internal struct KeySlots
{
    private KeySlot? _first;
    private List<KeySlot>? _all;
    private Dictionary<SessionKey, KeySlot>? _byKey;

    public readonly int Count => _all?.Count ?? (_first is null ? 0 : 1);

    /// <summary>Valid until the next change.</summary>
    [UnscopedRef]
    public readonly ReadOnlySpan<KeySlot> All =>
        _all is not null ? CollectionsMarshal.AsSpan(_all)
        : _first is null ? []
        : new ReadOnlySpan<KeySlot>(in _first);

    public readonly IEnumerable<SessionKey> Keys => All.ToArray().Select(slot => slot.Key);

    public readonly KeySlot? Find(SessionKey key)
    {
        if (_byKey is not null)
        {
            return _byKey.GetValueOrDefault(key);
        }

        return _first is not null && _first.Key.Equals(key) ? _first : null;
    }

    /// <param name="slot">Of a key that has none yet.</param>
    public void Add(KeySlot slot)
    {
        if (_first is null)
        {
            _first = slot;
            return;
        }

        (_all ??= [_first]).Add(slot);
        (_byKey ??= new() { [_first.Key] = _first }).Add(slot.Key, slot);
    }
}
