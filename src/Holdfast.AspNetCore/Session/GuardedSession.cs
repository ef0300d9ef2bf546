using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Session;

namespace Holdfast.AspNetCore.Session;

/// <summary>A session that throws if it cannot be loaded. ASP.NET Core's own would look empty.</summary>
internal sealed class GuardedSession(DistributedSession values, SessionEntry entry) : ISession
{
    private Task? _loading;
    private Task? _committing;

    public bool IsAvailable => Loaded.IsAvailable;

    public string Id => Loaded.Id;

    public IEnumerable<string> Keys => Loaded.Keys;

    private DistributedSession Loaded
    {
        get
        {
#pragma warning disable VSTHRD002 // ISession is synchronous. On the pool, because the caller may block Blazor's dispatcher.
            (_loading ??= Task.Run(() => values.LoadAsync(CancellationToken.None))).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            return values;
        }
    }

    public Task LoadAsync(CancellationToken cancellationToken = default) =>
        (_loading ??= values.LoadAsync(CancellationToken.None)).WaitAsync(cancellationToken);

    /// <summary>A page commits twice. After a failure, it does not wait a second time.</summary>
    public Task CommitAsync(CancellationToken cancellationToken = default) =>
        _committing is { IsFaulted: true } ? _committing : _committing = values.CommitAsync(cancellationToken);

    public bool TryGetValue(string key, [NotNullWhen(true)] out byte[]? value) => Loaded.TryGetValue(key, out value);

    public void Set(string key, byte[] value)
    {
        Loaded.Set(key, value);
        entry.NoteValue();
    }

    public void Remove(string key) => Loaded.Remove(key);

    public void Clear()
    {
        Loaded.Clear();
        entry.NoteLogout();
    }
}
