using System.Globalization;
using Holdfast.Configuration;

namespace Holdfast.Hosting;

/// <summary>
/// Selects the threads that handle requests. With Cassandra, requests run on the threads that read the sockets. Each step takes
/// microseconds and never blocks, so waking another thread would cost more. The embedded store reads from disk, so its requests run on the
/// thread pool. docs/internals/decisions/threads.md.
/// </summary>
internal static class SocketThreading
{
    /// <summary>Whether a request is handled on the thread that received it.</summary>
    public static bool Handle(HoldfastOptions options) => options.Storage.Engine == StorageEngine.Cassandra;

    /// <summary>
    /// Sets options that the runtime reads only once. Call this before the first socket and the first thread of the pool are created. A
    /// later call does not change the threads, and requests are only slower.
    /// </summary>
    public static void Choose(HoldfastOptions options)
    {
        if (!Handle(options))
        {
            return;
        }

        // Half of the processors read the sockets and handle the requests. The other half is for the garbage collector and the thread pool.
        Prefer("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", 1);
        Prefer("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", (Environment.ProcessorCount + 1) / 2);

        // The thread pool gets little work, so its threads must not spin while they wait.
        AppContext.SetData("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit", 0);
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
