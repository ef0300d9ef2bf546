using System.Text.Json;
using Holdfast.Engines.Features;
using Holdfast.Health;
using Holdfast.Postgres;
using Holdfast.Postgres.Hosts;
using Holdfast.Sessions;

namespace Holdfast.Engines.Postgres;

/// <summary>Reads the state for <see cref="StandbyCheck"/>, and keeps the clearance in the table, where all instances see it.</summary>
internal sealed class StandbyStops(PostgresSessionStore store, TimeProvider time) : IHostStops
{
    private static readonly SessionKey s_key = InternalKeys.HostStop("postgres");
    private static readonly SessionTtl s_claimLife = new(24 * 60 * 60);

    public Task<StopAnswer> ClearAsync(string host, CancellationToken cancellationToken) =>
        DecideAsync(
            host,
            (hosts, asked, claim) =>
            {
                var answer = StandbyCheck.Check(hosts, asked, claim, time.GetUtcNow());
                StandbyClaim mine = new(asked.Address.ToString(), asked.Answer?.StartedAt, time.GetUtcNow());
                Change put = new(ChangeKind.Put, s_key)
                {
                    Value = new(JsonSerializer.SerializeToUtf8Bytes(mine, StandbyClaimJson.Default.StandbyClaim)),
                    EndsAtMs = s_claimLife.EndFrom(store.NowMs),
                };
                return (answer, answer.Verdict == StopVerdict.Yes ? put : null);
            },
            cancellationToken
        );

    public Task<StopAnswer> WithdrawAsync(string host, CancellationToken cancellationToken) =>
        DecideAsync(
            host,
            (_, asked, claim) =>
                claim is null || claim.Host == asked.Address.ToString()
                    ? (new(StopVerdict.Yes, "no host is cleared to stop."), new Change(ChangeKind.Delete, s_key))
                    : (new(StopVerdict.No, $"the cleared host is {claim.Host}."), null),
            cancellationToken
        );

    public async Task<bool> MayAnyStopAsync(CancellationToken cancellationToken)
    {
        var claim = ClaimIn(await store.ReadAsync(s_key, cancellationToken));
        var hosts = store.Hosts.Read();
        return hosts.Any(host =>
            host.State == HostState.Standby && StandbyCheck.Check(hosts, host, claim, time.GetUtcNow()).Verdict == StopVerdict.Yes
        );
    }

    private static StandbyClaim? ClaimIn(EntryResult read) =>
        read.Entry is { } entry ? JsonSerializer.Deserialize(entry.Value.Copy(), StandbyClaimJson.Default.StandbyClaim) : null;

    /// <summary>Applies the change of a decision only if the clearance is still the one that it rests on.</summary>
    private async Task<StopAnswer> DecideAsync(
        string host,
        Func<IReadOnlyList<HostReport>, HostReport, StandbyClaim?, (StopAnswer Answer, Change? Change)> decide,
        CancellationToken cancellationToken
    )
    {
        var read = await store.ReadAsync(s_key, cancellationToken);
        var hosts = store.Hosts.Read();
        if (hosts.Where(one => one.Address.IsCalled(host)).ToList() is not [var asked])
        {
            var known = string.Join(", ", hosts.Select(one => one.Address));
            return new(StopVerdict.No, $"{host} does not name exactly one host of postgres.url: {known}.");
        }

        if (read.Reason is not null)
        {
            return new(StopVerdict.Unknown, $"the storage does not answer ({read.Reason}).");
        }

        var (answer, change) = decide(hosts, asked, ClaimIn(read));
        if (change is not { } planned)
        {
            return answer;
        }

        var condition = read.Entry is null ? Condition.Absent : Condition.SameValue;
        var written = await store.CommitOneAsync(
            planned with
            {
                Condition = condition,
                Basis = read.Entry ?? default,
            },
            cancellationToken
        );
        return written.Status switch
        {
            StoreStatus.Ok => answer,
            StoreStatus.Exists or StoreStatus.NotFound => new(StopVerdict.NotNow, "somebody else has asked at the same moment."),
            _ => new(StopVerdict.Unknown, $"the clearance cannot be stored ({written.Reason})."),
        };
    }
}
