using Holdfast.Observing;

namespace Holdfast.Watching;

/// <summary>Sees one connection read a session, delete it, and save another. Frameworks do that at a login, and some at a logout too.</summary>
/// <remarks>A login makes the value larger, and a logout makes it smaller. Parallel commands can only cause a wrong count.</remarks>
internal sealed class IdChanges
{
    /// <summary>Express sends the pages of all users over one connection. So many of them can come between two steps.</summary>
    private const int MaxPagesBetween = 3;

    private readonly (ulong Id, long Size)[] _found = new (ulong, long)[MaxPagesBetween + 1];
    private (ulong Id, long Size, long AtMs, uint Hits) _deleted;
    private uint _hits;

    /// <summary>Returns null unless this use saves a session in place of another one.</summary>
    public (ulong OldId, bool IsLogin)? Note(ulong id, in KeyUse use, long nowMs)
    {
        if (use.Read == KeyRead.Hit && use.Size > 0)
        {
            _found[++_hits % _found.Length] = (id, use.Size);
        }

        if (use.Write == KeyWrite.Delete && SizeOf(id) is { } size)
        {
            _deleted = (id, size, nowMs, _hits);
        }

        var followsDelete = nowMs - _deleted.AtMs <= Spans.PageMs && _hits - _deleted.Hits <= MaxPagesBetween;
        if (
            use.Write != KeyWrite.Save
            || !followsDelete
            || id == _deleted.Id
            || use.Size == _deleted.Size
            || SizeOf(id) is not null
        )
        {
            return null;
        }

        _deleted.AtMs = 0;
        return (_deleted.Id, use.Size > _deleted.Size);
    }

    /// <summary>Returns null unless the connection has just found this id.</summary>
    private long? SizeOf(ulong id)
    {
        for (var age = 0u; age < _found.Length; age++)
        {
            if (_found[(_hits - age) % _found.Length] is var found && found.Id == id)
            {
                return found.Size;
            }
        }

        return null;
    }
}
