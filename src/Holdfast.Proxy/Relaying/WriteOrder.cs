using Holdfast.Operations.Waiting;
using Holdfast.Sessions;

namespace Holdfast.Proxy.Relaying;

/// <summary>
/// Keeps one client's writes in order with those of other clients, as an instance does. Otherwise a page's write that has waited or is
/// repeated could come after the logout that followed it.
/// </summary>
internal sealed class WriteOrder(WaitingWrites writes, Burst burst, ClientState state) : IDisposable
{
    private IDisposable? _place;

    /// <summary>Whether an earlier write of the same keys holds its place.</summary>
    public bool IsBehind => !writes.IsEmpty && WrittenKeys().Exists(key => writes.HasEarlier(key, Arrival));

    private (long Time, long Place) Arrival => (burst.ArrivedAt, 0);

    /// <summary>Lets later writes of the pending commands' keys wait, until this is disposed.</summary>
    public void HoldPlace() => _place ??= writes.Add(WrittenKeys(), Arrival);

    public Task FollowAsync(CancellationToken cancellationToken) =>
        writes.WhenFirstAsync(WrittenKeys(), Arrival, cancellationToken);

    /// <summary>Returns the place, which the caller must give up; null if none is held.</summary>
    public IDisposable? HandOverPlace() => Interlocked.Exchange(ref _place, null);

    /// <summary>Gives up the place. It can be used again.</summary>
    public void Dispose() => HandOverPlace()?.Dispose();

    private List<SessionKey> WrittenKeys()
    {
        var pending = burst.Pending.ToArray();
        var queued = Array.Exists(pending, request => request.Name == "EXEC") ? state.Queued : null;
        var names = pending.Concat(queued ?? []).Where(request => request.MayWrite).SelectMany(request => request.NamedKeys());
        return [.. names.Select(name => Databases.KeyOf(state.Handshake.Database, name))];
    }
}
