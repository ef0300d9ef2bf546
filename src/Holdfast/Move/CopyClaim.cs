using System.Security.Cryptography;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>An entry that lets one instance copy a large collection in, while the others wait. It expires when its holder dies.</summary>
/// <remarks>Each failure is a <see cref="StoreFailedException"/>.</remarks>
internal sealed class CopyClaim(SessionKey key, IEntryStore store, TimeProvider time)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private long NextExpiryMs => store.NowMs + WalkLease.TakeOverMs;

    /// <summary>Runs a copy, unless another instance finishes it first.</summary>
    /// <param name="copy">Gets the condition that the claim is still its own.</param>
    public async Task RunAsync(Func<Task<bool>> isDone, Func<Change, Task> copy)
    {
        while (!await isDone())
        {
            if (await TryTakeAsync() is not { } isHeld)
            {
                await Task.Delay(s_pause, time);
                continue;
            }

            using PeriodicTimer timer = new(WalkLease.SaveInterval, time);
            var renewing = RenewAsync(isHeld, timer);
            try
            {
                await (await isDone() ? Task.CompletedTask : copy(isHeld));
                return;
            }
            finally
            {
                timer.Dispose();
                await renewing;
                await store.CommitOneAsync(isHeld with { Kind = ChangeKind.Delete }, CancellationToken.None);
            }
        }
    }

    /// <summary>The token shows whose claim was read, if this process has stood still since its write.</summary>
    private async Task<Change?> TryTakeAsync()
    {
        var token = RandomNumberGenerator.GetBytes(sizeof(long));
        Change put = new(ChangeKind.Put, key, Condition.Absent) { Value = new(token), EndsAtMs = NextExpiryMs };
        (await store.CommitOneAsync(put, CancellationToken.None)).ThrowIfFailed();
        var read = await store.ReadAsync(key, CancellationToken.None);
        using var value = read.Entry?.Value;
        return read.Result.IsOkOrThrow() && value!.ToMemory().Span.SequenceEqual(token)
            ? new(ChangeKind.Check, key, Condition.SameValue) { Basis = read.Entry!.Value with { Value = null! } }
            : null;
    }

    /// <summary>After a failure the claim expires, which the copy's next commit shows.</summary>
    private async Task RenewAsync(Change isHeld, PeriodicTimer timer)
    {
        while (await timer.WaitForNextTickAsync())
        {
            await store.CommitOneAsync(
                isHeld with
                {
                    Kind = ChangeKind.Renew,
                    EndsAtMs = NextExpiryMs,
                    Leeway = Leeway.None,
                },
                CancellationToken.None
            );
        }
    }
}
