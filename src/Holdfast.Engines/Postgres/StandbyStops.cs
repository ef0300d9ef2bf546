using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres;

/// <summary>Reads the state for <see cref="StandbyCheck"/>, and keeps the clearance in the table, where all instances see it.</summary>
internal sealed class StandbyStops(PostgresSessionStore store, TimeProvider time) : IHostStops
{
    private static readonly SessionKey s_key = RecordFamilies.HostStop.KeyOf("postgres");
    private static readonly SessionTtl s_claimLife = new(24 * 60 * 60);

    private readonly RecordStore _records = new(store);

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
        var claim = ClaimIn(OwnRecord.Take(s_key, (await store.ReadAsync(s_key, cancellationToken)).Entry));
        var hosts = store.Hosts.Read();
        return hosts.Any(host =>
            host.State == HostState.Standby && StandbyCheck.Check(hosts, host, claim, time.GetUtcNow()).Verdict == StopVerdict.Yes
        );
    }

    private static StandbyClaim? ClaimIn(OwnRecord record) =>
        record.Bytes is null ? null : JsonSerializer.Deserialize(record.Bytes, StandbyClaimJson.Default.StandbyClaim);

    /// <summary>Applies the change of a decision only if the clearance is still the one that it rests on.</summary>
    private async Task<StopAnswer> DecideAsync(
        string host,
        Func<IReadOnlyList<HostReport>, HostReport, StandbyClaim?, (StopAnswer Answer, Change? Change)> decide,
        CancellationToken cancellationToken
    )
    {
        var listed = store.Hosts.Read();
        if (listed.Count(one => one.Address.IsCalled(host)) != 1)
        {
            var known = string.Join(", ", listed.Select(one => one.Address));
            return new(StopVerdict.No, $"{host} does not name exactly one host of postgres.url: {known}.");
        }

        var hasRead = false;
        try
        {
            return await _records.UpdateAsync(s_key, Decide, cancellationToken);
        }
        catch (StoreFailedException failure)
        {
            var problem = hasRead ? "the clearance cannot be stored" : "the storage does not answer";
            return new(StopVerdict.Unknown, $"{problem} ({failure.Message}).");
        }

        (StopAnswer, Change?) Decide(OwnRecord record)
        {
            hasRead = true;
            var hosts = store.Hosts.Read();
            var (answer, change) = decide(hosts, hosts.Single(one => one.Address.IsCalled(host)), ClaimIn(record));
            return (answer, change is { } planned ? record.IfUnchanged(planned) : null);
        }
    }
}

/// <summary>A host was cleared to stop. No other host is cleared until this one has started again.</summary>
/// <param name="Host">Its address with its port.</param>
/// <param name="StartedAt">The start of its server at that time; null if it did not answer.</param>
internal sealed record StandbyClaim(string Host, DateTimeOffset? StartedAt, DateTimeOffset At);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(StandbyClaim))]
internal sealed partial class StandbyClaimJson : JsonSerializerContext;
