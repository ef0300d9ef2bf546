using Holdfast.Options;
using Holdfast.Storage.Systems;

namespace Holdfast.Configuration;

/// <summary>The settings that follow the memory limit.</summary>
internal static class MemoryDefaults
{
    private const string Cache = "storage.embedded.cache_bytes";
    private const string Buffers = "limits.max_buffered_bytes";
    private const long Mebibyte = 1024 * 1024;

    private static readonly SettingSource s_source = SettingSource.Follows("the memory limit");

    /// <summary>Sets what has no source yet.</summary>
    public static void Apply(HoldfastOptions options, Dictionary<string, SettingSource> sources, MemoryBudget memory)
    {
        if (memory.IsAmple)
        {
            return;
        }

        var (store, limits) = (options.Storage.Embedded, options.Limits);
        store.RenewalBytes = Fit(store.RenewalBytes);
        if (sources.TryAdd(Cache, s_source))
        {
            store.CacheBytes = Fit(store.CacheBytes);
        }

        if (sources.TryAdd(Buffers, s_source))
        {
            // A value of the configured size must still pass, with its command and beside other clients.
            limits.MaxBufferedBytes = Math.Clamp(
                2L * limits.MaxValueBytes,
                Fit(limits.MaxBufferedBytes),
                limits.MaxBufferedBytes
            );
        }

        if (!sources.ContainsKey("limits.max_value_bytes"))
        {
            // A compaction holds a value of each of its files, outside all buffers.
            options.Redis.MaxValueBytes = (int)
                Math.Min(options.Redis.MaxValueBytes, Fit(new LimitsOptions().MaxBufferedBytes / 4));
        }

        long Fit(long usual) => memory.Fit(usual / Mebibyte) * Mebibyte;
    }

    /// <summary>Returns null if the limit is enough. It is no error, because a quiet site may never fill the memory.</summary>
    public static string? FindWarning(HoldfastOptions options, MemoryBudget memory)
    {
        const string Danger = "so the kernel can kill Holdfast under load";
        if (memory.HeapBytes < MemoryBudget.Smallest.HeapBytes)
        {
            return $"the memory limit is only {memory.LimitMebibytes} MiB, {Danger}: raise it to {MemoryBudget.Smallest.LimitMebibytes} MiB or more";
        }

        var hasCache = options.Storage.Engine == StorageEngine.Embedded && !options.Proxy.IsSet;
        var wanted = options.Limits.MaxBufferedBytes + (hasCache ? options.Storage.Embedded.CacheBytes : 0);
        return wanted <= memory.SpareBytes
            ? null
            : $"{(hasCache ? $"{Cache} and {Buffers}" : Buffers)} can take {wanted / Mebibyte} MiB, but the memory leaves "
                + $"{memory.SpareBytes / Mebibyte} MiB, {Danger}: set less, or raise the memory limit";
    }
}
