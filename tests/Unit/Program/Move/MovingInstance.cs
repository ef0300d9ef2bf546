using System.Buffers;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Move;
using Holdfast.Storage;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Move;

/// <summary>One instance in a move. It copies only when the test says so.</summary>
internal sealed class MovingInstance : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _loops = [];

    private MovingInstance(IEntryStore store, EmbeddedServer? old, int databases)
    {
        HoldfastOptions options = new();
        options.Redis.DatabaseCount = databases;
        options.Move.From = old is null ? null : $"redis://{old.Server.RedisAddress!.Authority}";
        options.Move.Timeout = TimeSpan.FromMinutes(5);
        Mover = new(
            options.Move,
            Intake.Of(options.Limits, options.Redis, store.WhyUnsupported),
            store,
            Holdfast.Peers.Roster.Alone,
            TimeProvider.System,
            NullLogger.Instance
        );
        _loops.Add(Mover.WatchAsync(_stopping.Token));
    }

    public Mover Mover { get; }

    /// <param name="old">Null for an instance without <c>move.from</c>.</param>
    public static async Task<MovingInstance> StartAsync(IEntryStore store, EmbeddedServer? old, int databases = Databases.Count)
    {
        MovingInstance instance = new(store, old, databases);
        (await instance.Mover.Store.ReadAsync(KeyOf("first"), default)).Entry?.Value.Dispose();
        return instance;
    }

    public static SessionKey KeyOf(string name, int database = 0) => Databases.KeyOf(database, Encoding.UTF8.GetBytes(name));

    /// <summary>The value, or else the status.</summary>
    public async Task<string> ReadAsync(string name, int database = 0)
    {
        var read = await Mover.Store.ReadAsync(KeyOf(name, database), default);
        using var value = read.Entry?.Value;
        return value is null ? read.Status.ToString() : Encoding.UTF8.GetString(value.Copy());
    }

    public Task PutAsync(string name, string value, long endsAtMs = 0) =>
        CommitAsync(
            new(ChangeKind.Put, KeyOf(name))
            {
                Value = new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(value)),
                EndsAtMs = endsAtMs,
            }
        );

    public async Task CommitAsync(Change change) =>
        Assert.Equal(WriteResult.Ok, await Mover.Store.CommitAsync(new[] { change }, default));

    public async Task CopyUntilAsync(Func<MoveView, bool> holds)
    {
        if (_loops.Count == 1)
        {
            _loops.Add(Mover.CopyAsync(_stopping.Token));
        }

        await Eventually.TrueAsync(() => _loops[1].IsCompleted || holds(Mover.Describe()), "the state of the move");
        Assert.Null(_loops[1].Exception);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Mover.DisposeAsync();
        _stopping.Dispose();
    }
}
