using System.Buffers.Binary;
using Holdfast.Protocols.Resp.Trunks;
using Xunit;

namespace Holdfast.Tests.Resp;

/// <summary>Both ends of a trunk, with the test as the network between them.</summary>
public sealed class TrunkTests : IDisposable
{
    private const int MostUnread = LinkStream.WindowBytes + Overdraft.PerLinkBytes;

    private readonly Pipe _toInstance = new();
    private readonly Pipe _toProxy = new();
    private readonly List<LinkStream> _accepted = [];
    private readonly Trunk _proxy;
    private readonly Trunk _instance;
    private bool _isAborted;

    public TrunkTests()
    {
        _proxy = new(_toInstance, () => _isAborted = true);
        _instance = new(_toProxy, () => _isAborted = true) { Accept = _accepted.Add };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _toInstance.Dispose();
        _toProxy.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Each_link_gets_its_own_bytes_in_their_order_however_the_network_cuts_them(int seed)
    {
        Random random = new(seed);
        var sent = Enumerable
            .Range(0, 5)
            .Select(_ => RandomBytes(random, random.Next(1, MostUnread + (5 * LinkStream.WindowBytes))))
            .ToList();
        var links = sent.ConvertAll(_ => _proxy.TryOpen()!);
        Carry();

        var writing = Task.WhenAll(links.Zip(sent, WriteAndCloseAsync));
        var reading = Task.WhenAll(_accepted.Select(ReadAllAsync));
        while (!reading.IsCompleted)
        {
            Carry(random);
            await Task.Yield();
        }

        await writing;
        Assert.Equal(sent, await reading);
    }

    [Fact]
    public async Task A_link_that_nobody_reads_holds_up_only_its_own_writer()
    {
        var (slow, quick) = (_proxy.TryOpen()!, _proxy.TryOpen()!);
        Carry();

        var blocked = _accepted[0].WriteAsync(new byte[MostUnread + 1], Token).AsTask();
        await _accepted[1].WriteAsync("+OK"u8.ToArray(), Token);
        Carry();

        Assert.Equal(3, await quick.ReadAsync(new byte[10], Token));
        Assert.False(blocked.IsCompleted);
        await slow.ReadExactlyAsync(new byte[MostUnread], Token);
        Carry();
        await blocked;
    }

    [Fact]
    public async Task Slow_readers_share_one_overdraft_and_give_it_back_when_they_close()
    {
        var links = Enumerable.Range(0, 6).Select(_ => _proxy.TryOpen()!).ToList();
        Carry();

        var writes = _accepted.ConvertAll(link => link.WriteAsync(new byte[MostUnread], Token).AsTask());
        Carry();

        Assert.Equal([true, true, true, true, false, false], writes.Select(write => write.IsCompleted));
        await links[5].ReadExactlyAsync(new byte[LinkStream.WindowBytes], Token);
        await _accepted[0].DisposeAsync();
        Carry();
        await writes[5];
    }

    [Fact]
    public async Task A_reader_knows_of_a_close_before_it_gets_the_bytes_in_front_of_it()
    {
        var link = _proxy.TryOpen()!;
        Carry();
        var knowing = ReadAsync();

        await link.WriteAsync("SET a 1"u8.ToArray(), Token);
        await link.DisposeAsync();
        Carry();

        Assert.Equal((7, true), await knowing);

        async Task<(int, bool)> ReadAsync() =>
            (await _accepted[0].ReadAsync(new byte[10], Token).ConfigureAwait(false), _accepted[0].IsClosedByPeer);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_end_of_the_trunk_or_of_the_link_ends_each_wait(bool endsTrunk)
    {
        var link = _proxy.TryOpen()!;
        var reading = link.ReadAsync(new byte[1], Token).AsTask();
        var writing = link.WriteAsync(new byte[MostUnread + 1], Token).AsTask();

        (endsTrunk ? (Action)_proxy.End : link.Dispose)();

        Assert.Equal(0, await reading);
        await Assert.ThrowsAsync<IOException>(() => writing);
        Assert.Equal(endsTrunk, _proxy.TryOpen() is null);
    }

    [Theory]
    [InlineData(9, 1, 0)] // an unknown kind
    [InlineData(1, 1, 0)] // the same link again
    [InlineData(2, 1, MostUnread + 1)]
    public void A_frame_that_breaks_the_protocol_is_refused(byte kind, int link, int count)
    {
        _instance.Receive(FrameOf(1, link: 1, count: 0));

        Assert.Throws<IOException>(() => _instance.Receive([.. FrameOf(kind, link, count), .. new byte[count]]));
    }

    [Fact]
    public void A_peer_that_opens_links_and_reads_nothing_loses_its_trunk()
    {
        _toProxy.IsBlocked = true;

        for (var link = 1; link < 300_000 && !_isAborted; link++)
        {
            _instance.Receive(FrameOf(1, link, count: 0));
            _instance.Deliver();
            _accepted[0].Dispose();
            _accepted.Clear();
        }

        Assert.True(_isAborted);
    }

    private static byte[] FrameOf(byte kind, int link, int count)
    {
        var frame = new byte[8];
        BinaryPrimitives.WriteInt32LittleEndian(frame, link);
        BinaryPrimitives.WriteInt32LittleEndian(frame.AsSpan(4), count | (kind << 24));
        return frame;
    }

    private static byte[] RandomBytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private static async Task WriteAndCloseAsync(LinkStream link, byte[] bytes)
    {
        foreach (var part in bytes.Chunk(20_000))
        {
            await link.WriteAsync(part, Token);
        }

        await link.DisposeAsync();
    }

    private static async Task<byte[]> ReadAllAsync(LinkStream link)
    {
        List<byte> all = [];
        var buffer = new byte[7000];
        while (await link.ReadAsync(buffer, Token) is > 0 and var count)
        {
            all.AddRange(buffer[..count]);
        }

        return [.. all];
    }

    private void Carry(Random? random = null)
    {
        foreach (var (pipe, trunk) in new[] { (_toInstance, _instance), (_toProxy, _proxy) })
        {
            trunk.Receive(pipe.Take(random?.Next(1, random.Next(2) == 0 ? 12 : 40_000) ?? int.MaxValue));
            trunk.Deliver();
        }
    }

    private sealed class Pipe : MemoryStream
    {
        private readonly List<byte> _bytes = [];

        public bool IsBlocked { get; set; }

        public byte[] Take(int most)
        {
            lock (_bytes)
            {
                var taken = _bytes[..Math.Min(most, _bytes.Count)];
                _bytes.RemoveRange(0, taken.Count);
                return [.. taken];
            }
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            lock (_bytes)
            {
                _bytes.AddRange(buffer.Span);
            }

            return IsBlocked ? new(new TaskCompletionSource().Task) : default;
        }
    }
}
