using System.Globalization;
using System.Net.Sockets;
using Holdfast.Protocols.Resp.Connections.Receiving;
using Holdfast.Storage.Systems;
using Holdfast.Threading;

namespace Holdfast.Hosting;

/// <summary>
/// Lets requests run on the threads that read the sockets. Each step takes microseconds, so waking another thread would cost more
/// (docs/internals/architecture.md).
/// </summary>
/// <remarks>
/// TLS handshakes stay on these threads, so many new connections at once delay the others. On two cores, HTTP's second thread
/// gives 1.41 times the rate of GET with 32 clients. A second thread for Redis clients slows the reads from the cache.
/// <para>
/// A tuning of the threads stays if it gains 10 %. Each such figure compares the program with a copy that lacks only that tuning,
/// on two cores. They took turns for 40 to 60 rounds of 0.1 s under Holdfast.Load, with tiered compilation off. A ratio of
/// medians is uncertain by up to 0.1. The two tunings below 1.1 reached 1.2 for one client in another run.
/// </para>
/// </remarks>
internal static class SocketThreading
{
    private const string ThreadCountVariable = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";

    private static readonly List<ReceiveLoop> s_loops = [];
    private static uint s_redisClients;

    /// <summary>A proxy has as many trunks to each instance.</summary>
    public static int ProxyThreads => Math.Min((Environment.ProcessorCount + 1) / 2, 4);

    /// <summary>
    /// Sets options that the runtime reads only once. Call this before the first socket is
    /// created. A later call does not change the threads, and requests are only slower.
    /// </summary>
    public static void Choose(bool servesRedis)
    {
        // The requests of one protocol get half of the processors. The other half is for the storage, the garbage collector and the pool.
        var half = (Environment.ProcessorCount + 1) / 2;
        StartLoops(servesRedis ? half : 0);

        // An HTTP request costs so much more than a command that a second thread pays even on two processors.
        var threads = Math.Max(half, Math.Min(Environment.ProcessorCount, 2));
        RunInline(threads);
        SocketRound.Start(
            int.TryParse(Environment.GetEnvironmentVariable(ThreadCountVariable), out var chosen) ? chosen : threads
        );
    }

    /// <summary>Returns a stream that owns the socket of a Redis client. The loops take turns. Without one, .NET's threads read it.</summary>
    public static NetworkStream OpenRedisStream(Socket socket) =>
        s_loops.Count == 0
            ? new(socket, ownsSocket: true)
            : s_loops[(int)(Interlocked.Increment(ref s_redisClients) % s_loops.Count)].Open(socket);

    /// <summary>As <see cref="Choose"/>. The other processors are for the application beside the proxy.</summary>
    public static void ChooseForProxy()
    {
        StartLoops(ProxyThreads);
        RunInline(ProxyThreads);
    }

    private static void StartLoops(int count)
    {
        while (s_loops.Count < count && Platform.Current.CreateEpoll() is { } epoll)
        {
            s_loops.Add(new(epoll));
        }
    }

    private static void RunInline(int threads)
    {
        Prefer("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", 1);
        Prefer(ThreadCountVariable, threads);
    }

    /// <summary>These options can only be set by environment variables. A value from the operator has priority.</summary>
    private static void Prefer(string variable, int value)
    {
        if (Environment.GetEnvironmentVariable(variable) is null)
        {
            Environment.SetEnvironmentVariable(variable, value.ToString(CultureInfo.InvariantCulture));
        }
    }
}
