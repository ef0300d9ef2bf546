using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Holdfast.Storage;

namespace Holdfast.Transactions;

/// <summary>The keys of a transaction, in the order of their first use. Most transactions have one key, which needs no hash table.</summary>
/// <remarks>A mutable struct: keep it in a field that is not readonly.</remarks>
internal struct KeySlots
{
    private KeySlot? _first;

    /// <summary>The first slot of an earlier attempt, which has forgotten its key.</summary>
    private KeySlot? _spare;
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

    /// <param name="key">It has no slot yet.</param>
    public KeySlot Add(SessionKey key)
    {
        if (_first is null)
        {
            _spare?.Reset(key);
            return _first = _spare ?? new(key);
        }

        KeySlot slot = new(key);
        (_all ??= [_first]).Add(slot);
        (_byKey ??= new() { [_first.Key] = _first }).Add(key, slot);
        return slot;
    }

    /// <summary>Gives all values back to the store. Nobody may use the slots afterwards, unless they are pinned.</summary>
    public void Clear()
    {
        foreach (var slot in All)
        {
            slot.ReleaseValue();
        }

        if (_first is not null)
        {
            _spare = _first.IsPinned ? null : _first;
            _spare?.Reset(default); // an idle connection keeps no key and no value
        }

        (_first, _all, _byKey) = (null, null, null);
    }
}
