using System.Globalization;
using System.Net;
using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>Asks the Sentinels of a URL which server is the primary. Thread-safe.</summary>
internal sealed class Sentinels : IAsyncDisposable
{
    /// <summary>After the first answer, the others get this time. A Sentinel that is cut off still names the old primary.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(200);

    private readonly RedisUrl _url;
    private readonly TimeProvider _time;
    private readonly OldConnection[] _connections;
    private readonly Task<Vote>?[] _questions;
    private readonly Lock _lock = new();
    private Vote? _latest;

    public Sentinels(RedisUrl url, OldLogin login, TimeSpan timeout, TimeProvider time)
    {
        (_url, _time) = (url, time);
        _connections =
        [
            .. url.Servers.Select(server => new OldConnection(
                server,
                $"the Sentinel {RedisUrl.Describe(server)}",
                login,
                timeout
            )),
        ];
        _questions = new Task<Vote>?[_connections.Length];
    }

    /// <summary>Returns the primary of the latest failover that any of them knows.</summary>
    /// <exception cref="StoreFailedException">None has named one.</exception>
    public async Task<EndPoint> FindPrimaryAsync()
    {
        Task<Vote>[] questions;
        lock (_lock)
        {
            // A silent Sentinel gets one question at a time.
            questions =
            [
                .. _connections.Select(
                    (sentinel, index) =>
                        _questions[index] is { IsCompleted: false } open ? open : _questions[index] = AskAsync(sentinel)
                ),
            ];
        }

        await foreach (var question in Task.WhenEach(questions))
        {
            if ((await question).Primary is not null)
            {
                await ((Task)Task.WhenAll(questions).WaitAsync(s_grace, _time)).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                );
                break;
            }
        }

        var votes = await Task.WhenAll(questions.Where(question => question.IsCompleted));
        var best = votes.Where(vote => vote.Primary is not null).MaxBy(vote => vote.Epoch)
            ?? throw new StoreFailedException(
                $"no Sentinel of {_url} names a primary: {string.Join("; ", votes.Select(vote => vote.Problem))}"
            );
        lock (_lock)
        {
            // An earlier epoch counts only if all Sentinels have it, as after they were set up anew.
            var isUnanimous = votes.Count(vote => vote.Primary is not null) == _connections.Length;
            _latest = _latest is null || best.Epoch >= _latest.Epoch || isUnanimous ? best : _latest;
            return _latest.Primary!;
        }
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_connections.Select(sentinel => sentinel.DisposeAsync().AsTask()));

    private async Task<Vote> AskAsync(OldConnection sentinel)
    {
        try
        {
            // The epoch comes first, so that the address is never older than it.
            var primaries = await sentinel.AskServerAsync("SENTINEL", "MASTERS");
            var fields = Enumerable.Range(0, primaries.Length).Select(index => primaries[index].ToDictionary());
            if (fields.FirstOrDefault(one => (string?)one["name"] == _url.SentinelName) is not { } primary)
            {
                return new(0, null, $"the Sentinel {RedisUrl.Describe(sentinel.Server)} knows no primary of that name");
            }

            var address = await sentinel.AskServerAsync("SENTINEL", "GET-MASTER-ADDR-BY-NAME", _url.SentinelName!);
            return address.Length == 2
                ? new(
                    (long)primary["config-epoch"],
                    new((string)address[0]!, int.Parse((string)address[1]!, CultureInfo.InvariantCulture)),
                    null
                )
                : new(0, null, $"the Sentinel {RedisUrl.Describe(sentinel.Server)} knows no address for that name");
        }
        catch (StoreFailedException failure)
        {
            return new(
                0,
                null,
                failure.Message.Replace("move.password_file or the URL", "move.sentinel_password_file", StringComparison.Ordinal)
            );
        }
    }

    private sealed record Vote(long Epoch, DnsEndPoint? Primary, string? Problem);
}
