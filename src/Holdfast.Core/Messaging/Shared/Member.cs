namespace Holdfast.Messaging.Shared;

/// <summary>An instance that has subscribers.</summary>
/// <param name="Id">Drawn by its process.</param>
/// <param name="NotedMs">When it last wrote this row.</param>
/// <param name="Revisions">For each <see cref="Bucket"/>, a number that changes with it; 0 for one that is not stored.</param>
internal sealed record Member(long Id, long NotedMs, long[] Revisions)
{
    /// <summary>An instance writes its row so often.</summary>
    public const long HeartbeatMs = 2_000;

    private const long SilentAfterMs = 3 * HeartbeatMs;
    private const long GoneAfterMs = 10 * TimeSpan.MillisecondsPerMinute;

    public IEnumerable<int> StoredBuckets => Enumerable.Range(0, Bucket.Count).Where(index => Revisions[index] != 0);

    public static List<Member> Parse(byte[]? bytes) =>
        Records.Read(bytes, reader => new Member(
            reader.ReadInt64(),
            reader.ReadInt64(),
            [.. Enumerable.Range(0, Bucket.Count).Select(_ => reader.Read7BitEncodedInt64())]
        ));

    public static byte[] ToBytes(IReadOnlyCollection<Member> members) => Records.Write(members, (writer, member) =>
        {
            writer.Write(member.Id);
            writer.Write(member.NotedMs);
            Array.ForEach(member.Revisions, writer.Write7BitEncodedInt64);
        });

    /// <summary>Its subscribers no longer count. They still get messages, because after an outage all instances look silent.</summary>
    public bool IsSilent(long nowMs) => nowMs - NotedMs > SilentAfterMs;

    public bool IsGone(long nowMs) => nowMs - NotedMs > GoneAfterMs;
}
