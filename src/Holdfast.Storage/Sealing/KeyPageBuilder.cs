namespace Holdfast.Storage.Sealing;

/// <summary>Collects one page of a list from live entries, in the order of their positions.</summary>
/// <param name="ids">Null if no ids are stored.</param>
/// <param name="count">About how many entries to look at.</param>
public sealed class KeyPageBuilder(IdSeal? ids, ValueSecrets secrets, int count)
{
    private readonly List<(SessionKey Key, EntryKind Kind)> _keys = [];
    private readonly List<StoredHead> _heads = [];
    private List<SessionKey>? _ofPrevious;
    private List<UnlistedEntry>? _withoutTtl;
    private List<(uint, UnlistedEntry)>? _locked;
    private List<(uint, SessionKey?)>? _ofOtherSecret;
    private int _unlisted;
    private long _last;
    private long _next;

    /// <summary>Returns false if the entry belongs to the next page.</summary>
    /// <param name="entry">At least its header and its nonce.</param>
    public bool TryAdd(long position, ReadOnlySpan<byte> storedKey, long endsAtMs, ReadOnlySpan<byte> entry)
    {
        // A page ends between two positions, because the next one starts at a position.
        if (_keys.Count + _unlisted >= count && position > _last)
        {
            _next = position;
            return false;
        }

        _last = position;
        bool isRead = EntryHeader.TryRead(entry, out EntryHeader header);
        header = isRead ? header.WithStampOf(entry) : default;
        _heads.Add(new(storedKey[^EntrySeal.NameBytes..].ToArray(), endsAtMs, header));
        if (isRead && secrets.Lacks(header.SecretMark))
        {
            (_locked ??= []).Add((header.SecretMark, new(storedKey.ToArray(), entry[..header.Bytes].ToArray())));
        }

        int listed = _keys.Count;
        if (
            isRead
            && ids is not null
            && ids.Open(storedKey[^EntrySeal.NameBytes..], entry[header.SealedId], out bool isOfPrevious) is { } id
        )
        {
            _keys.Add((new SessionKey(id), header.Kind.ToPacked()));
            if (isOfPrevious)
            {
                (_ofPrevious ??= []).Add(_keys[^1].Key);
            }
        }
        else
        {
            _unlisted++;
            ids?.Rules.ExpectsUnknownSecrets = true;
            if (isRead && endsAtMs == 0)
            {
                (_withoutTtl ??= []).Add(new(storedKey.ToArray(), entry[..header.Bytes].ToArray()));
            }
        }

        if (isRead && secrets.IsOutdated(header.SecretMark, header.IsSession))
        {
            (_ofOtherSecret ??= []).Add((header.SecretMark, _keys.Count > listed ? _keys[^1].Key : null));
        }

        return true;
    }

    public KeyPage ToPage(WriteResult result) =>
        new(result, _keys, _next, _unlisted)
        {
            OfPreviousSecret = _ofPrevious,
            UnlistedWithoutTtl = _withoutTtl,
            Locked = _locked,
            OfOtherSecret = _ofOtherSecret,
            Heads = _heads,
        };
}
