using System.Buffers.Binary;
using Holdfast.Peers;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Naming;

/// <summary>Chooses which of the <see cref="ValueSecrets"/> new values get, so that all instances can read them.</summary>
/// <remarks>
/// A record has the mark of the secret that was chosen last. That secret stays in use when an instance loses its file, and lets a
/// starting instance write before it has asked its peers.
/// </remarks>
internal sealed class SecretChoice
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>An instance that has stopped can come back with its old version or file, as after a reboot.</summary>
    private static readonly TimeSpan s_memoryOfPeers = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, (InstanceRow Row, long SeenAt)> _byPlace = [];
    private readonly TaskCompletionSource _chosen = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ValueSecrets _secrets;
    private readonly RecordStore _records;
    private readonly Roster _roster;
    private readonly TimeProvider _time;
    private volatile bool _hasAskedPeers;

    public SecretChoice(ValueSecrets secrets, RecordStore records, Roster roster, TimeProvider time)
    {
        (_secrets, _records, _roster, _time) = (secrets, records, roster, time);
        if (roster.Own is null || secrets.IsEmpty)
        {
            secrets.SealingMark = secrets.Marks.FirstOrDefault();
        }
        else
        {
            secrets.Choosing = _chosen.Task;
        }
    }

    public bool HasAskedPeers => _hasAskedPeers;

    /// <summary>Returns the first mark that all instances have, or else the last one in use if this instance has it, or else 0.</summary>
    /// <param name="instances">Null while they are unknown.</param>
    public static uint Choose(IEnumerable<uint> own, IReadOnlyCollection<InstanceRow>? instances, uint lastUsed) =>
        own.FirstOrDefault(mark => mark == lastUsed || instances?.All(row => row.Knows(mark)) is true);

    /// <summary>Returns 0 if no instance has ever used a secret.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<uint> ReadLastUsedAsync(CancellationToken cancellationToken) =>
        (await _records.ReadAsync(RecordFamilies.LastSecret.Key, cancellationToken)).Bytes is { Length: sizeof(uint) } bytes
            ? BinaryPrimitives.ReadUInt32LittleEndian(bytes)
            : 0;

    /// <summary>Rests once the first secret of the file is in use, because that choice is final.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (!await TryFinishAsync(stopping))
        {
            var pause = Task.Delay(s_pause, _time, stopping);
            await await (_roster.FirstRound.IsCompleted ? Task.FromResult(pause) : Task.WhenAny(pause, _roster.FirstRound));
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping);
    }

    private async Task<bool> TryFinishAsync(CancellationToken stopping)
    {
        try
        {
            var (lastUsed, instances) = (await ReadLastUsedAsync(stopping), RememberInstances());
            var mark = _secrets.SealingMark = Choose(_secrets.Marks, instances, lastUsed);
            _hasAskedPeers = instances is not null;
            if (mark != 0 || _hasAskedPeers)
            {
                _chosen.TrySetResult();
            }

            if (mark != 0 && mark != lastUsed)
            {
                var bytes = new byte[sizeof(uint)];
                BinaryPrimitives.WriteUInt32LittleEndian(bytes, mark);
                await _records.TryCommitAsync([OwnRecord.Put(RecordFamilies.LastSecret.Key, bytes, endsAtMs: 0)], stopping);
            }

            return mark == _secrets.Marks.First();
        }
        catch (StoreFailedException)
        {
            return false; // the store reports its failures itself
        }
    }

    private List<InstanceRow>? RememberInstances()
    {
        var rows = _roster.ReadRows();
        foreach (var row in rows?.OrderBy(row => row.Started) ?? Enumerable.Empty<InstanceRow>())
        {
            _byPlace[row.Place] = (row, _time.GetTimestamp());
        }

        return rows is null
            ? null
            : [.. from seen in _byPlace.Values where _time.GetElapsedTime(seen.SeenAt) < s_memoryOfPeers select seen.Row];
    }
}
