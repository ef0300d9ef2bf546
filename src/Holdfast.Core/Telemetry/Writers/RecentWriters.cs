using System.Numerics;

namespace Holdfast.Telemetry.Writers;

/// <summary>Counts who has written in the last minute. Thread-safe.</summary>
/// <remarks>Each processor has its own window with its own lock, so writes on different processors seldom meet.</remarks>
public sealed class RecentWriters(TimeProvider time)
{
    private static readonly int s_stripes = (int)
        BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(Environment.ProcessorCount, 1, 16));

    private readonly long _started = time.GetTimestamp();
    private readonly (Lock Lock, WriterWindow Window)[] _stripes =
    [
        .. Enumerable.Range(0, s_stripes).Select(_ => (new Lock(), new WriterWindow())),
    ];

    public void Count(in Writer writer, in WriteTally tally)
    {
        var now = time.GetElapsedTime(_started);
        var stripe = _stripes[Thread.GetCurrentProcessorId() & (s_stripes - 1)];
        lock (stripe.Lock)
        {
            stripe.Window.Add(writer, tally, now);
        }
    }

    public WriterReport Read()
    {
        var now = time.GetElapsedTime(_started);
        List<KeyValuePair<Writer, WriteTally>> counted = [];
        foreach (var stripe in _stripes)
        {
            lock (stripe.Lock)
            {
                counted.AddRange(stripe.Window.Read(now));
            }
        }

        return WriterReport.Of(counted, WriterWindow.LengthAt(now));
    }
}
