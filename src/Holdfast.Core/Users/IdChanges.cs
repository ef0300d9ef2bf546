namespace Holdfast.Users;

/// <summary>Sees one connection read a session, delete it, and save another. Frameworks do that at a login, and some at a logout too.</summary>
/// <remarks>A login makes the value larger, and a logout makes it smaller. Parallel commands can only cause a wrong count.</remarks>
internal sealed class IdChanges
{
    private ulong _foundId;
    private long _foundSize;
    private long _deletedAtMs;

    /// <summary>Returns null unless this use saves a session in place of another one.</summary>
    public (ulong OldId, bool IsLogin)? Note(ulong id, in KeyUse use, long nowMs)
    {
        if (use.Read == KeyRead.Hit && use.Size > 0)
        {
            (_foundId, _foundSize, _deletedAtMs) = (id, use.Size, 0);
        }

        if (use.Write == KeyWrite.Delete && id == _foundId)
        {
            _deletedAtMs = nowMs;
        }

        if (use.Write != KeyWrite.Save || id == _foundId || use.Size == _foundSize || nowMs - _deletedAtMs > Spans.PageMs)
        {
            return null;
        }

        _deletedAtMs = 0;
        return (_foundId, use.Size > _foundSize);
    }
}
