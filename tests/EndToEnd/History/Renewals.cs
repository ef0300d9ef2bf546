using System.Collections.Concurrent;
using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>The sessions of one user, which all clients renew. They stay until the user logs out everywhere, and then never come back.</summary>
internal sealed class Renewals : IWorkload
{
    private readonly ConcurrentQueue<string> _loggedOut = [];
    private Sessions _current = null!;

    public async Task BeginAsync(HistoryClient client)
    {
        // A login whose reply was lost may take effect later, so each attempt has keys of its own.
        Sessions next;
        do
        {
            var id = Request.Now();
            next = new([.. Enumerable.Range(0, 10).Select(number => $"session{id}-{number}")]);
        } while (await client.TryAsync([.. next.Keys.Select(key => $"SET {key} v EX 36000")]) is null);

        Volatile.Write(ref _current, next);
    }

    public async Task StepAsync(HistoryClient client)
    {
        var sessions = Volatile.Read(ref _current);
        if (client.Random.Next(20) == 0 && sessions.TryBeginLogout())
        {
            await client.AskAsync($"DEL {string.Join(' ', sessions.Keys)}");
            sessions.HasEnded = true;
            _loggedOut.Enqueue(string.Join(' ', sessions.Keys));
            await BeginAsync(client);
            return;
        }

        var hadEnded = sessions.HasEnded;
        var renewals = client
            .Random.GetItems(sessions.Keys, client.Random.Next(1, 4))
            .Select(key => $"EXPIRE {key} {client.Random.Next(36_000, 40_000)}");
        if (await client.TryAsync([.. renewals]) is { } replies && (hadEnded || !sessions.IsEnding))
        {
            Assert.All(replies, reply => Assert.Equal(hadEnded ? ":0" : ":1", reply));
        }
    }

    public async Task CheckAsync(HistoryClient client)
    {
        Assert.Equal([$":{_current.Keys.Length}"], await client.AskAsync($"EXISTS {string.Join(' ', _current.Keys)}"));
        Assert.All(await client.AskAsync([.. _loggedOut.Select(keys => $"EXISTS {keys}")]), reply => Assert.Equal(":0", reply));
    }

    private sealed class Sessions(string[] keys)
    {
        private int _isEnding;
        private volatile bool _hasEnded;

        public string[] Keys => keys;

        public bool IsEnding => Volatile.Read(ref _isEnding) == 1;

        public bool HasEnded
        {
            get => _hasEnded;
            set => _hasEnded = value;
        }

        public bool TryBeginLogout() => Interlocked.Exchange(ref _isEnding, 1) == 0;
    }
}
