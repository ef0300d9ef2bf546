using Holdfast.Engines.Postgres;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres.Histories;

/// <summary>Logs users in and out on the true primary, and knows what each read must show.</summary>
internal sealed class UserLedger(ThreeHosts hosts) : IAsyncDisposable
{
    private (int Host, PostgresSessionStore Store)? _writer;

    /// <summary>Only the last of these users is logged in.</summary>
    private int _users;

    /// <summary>One user logs in, and the one before logs out. A follower must be there to confirm that.</summary>
    public async Task TakeTurnAsync()
    {
        if (_writer?.Host != hosts.Primary)
        {
            // An instance waits as long after it has seen a standby follow a new primary, so that the others have learned of it.
            await Task.Delay(Election.Lease, TimeProvider.System);
            await DisposeAsync();
            _writer = (hosts.Primary, await Stores.OpenAsync(RealPostgres.UrlOf(hosts[hosts.Primary].Address)));
        }

        Change[] changes = [new(ChangeKind.Delete, Key($"{_users}")), Put(Key($"{++_users}"), "in")];
        Assert.Equal(StoreStatus.Ok, await _writer.Value.Store.Commit(changes));
    }

    /// <summary>Returns whether a read of all users shows the truth, or null if it waits.</summary>
    public async Task<bool?> IsShownByAsync(RoutedInstance instance)
    {
        int[] users = [.. Enumerable.Range(1, _users)];
        var found = await instance.TryReadAsync(Array.ConvertAll(users, user => Key($"{user}")));
        return found?.SequenceEqual(users.Select(user => user == _users));
    }

    /// <summary>Waits until a read is answered. That answer must be right.</summary>
    public Task UntilShownByAsync(RoutedInstance instance) =>
        Eventually.TrueAsync(
            async () =>
            {
                var isRight = await IsShownByAsync(instance);
                Assert.NotEqual(false, isRight);
                return isRight is true;
            },
            "an answer"
        );

    public ValueTask DisposeAsync() => _writer?.Store.DisposeAsync() ?? default;
}
