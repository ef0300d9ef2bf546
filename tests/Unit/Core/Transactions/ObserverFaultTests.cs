using System.Buffers;
using Holdfast.Configuration;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Holdfast.Tests.Health;
using Holdfast.Transactions;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Transactions;

public sealed class ObserverFaultTests
{
    [Fact]
    public async Task A_committed_write_gets_its_reply_although_an_observer_throws()
    {
        using DataFolder folder = new();
        using MeasuredMeters meters = new();
        var (time, logger) = (TimeProvider.System, NullLogger.Instance);
        await using var store = folder.Open(time);
        var (options, health) = (new HoldfastOptions().Sessions, TestInstance.CreateHealth(store, time, logger));
        BrokenObserver observer = new();
        SessionService service = new(options, store, health, Roster.Alone, observer, oldBus: null, meters, time, logger);

        var outcome = await service.WriteAsync(new("key"u8.ToArray()), new ReadOnlySequence<byte>([1]), null, Condition.Always);

        Assert.Equal((Outcome.Done, 1), (outcome, observer.Faults));
    }

    private sealed class BrokenObserver : IUserObserver
    {
        public int Faults { get; private set; }

        public void NoteUse(in SessionKey key, in KeyUse use, IRequester client, long nowMs)
        {
            Faults++;
            throw new InvalidOperationException();
        }

        public IEnumerable<SessionKey> SessionsIn(int database) => [];

        public void NoteTrouble(IEnumerable<SessionKey> keys, Trouble trouble) { }

        public Change PutOf(in SessionKey key, KeyRecord record) => throw new NotSupportedException();

        public List<Change> PutsOf(IDictionary<int, KeyRecord> flushes) => [];

        public void AddRecord(Change put) { }

        public void NoteFlushed(IDictionary<int, KeyRecord> flushes) { }

        public void NoteTruncated() { }

        public void NoteServed(string address) { }

        public void NoteRefused(string address, ReadOnlySpan<byte> password = default) { }

        public void NoteLoginBegun() { }

        public void NoteLoginsEnded(SessionKey index, IEnumerable<ReadOnlyMemory<byte>> fields, long removed, string origin) { }
    }
}
