using Holdfast.Acceptance.Proxying;

namespace Holdfast.Acceptance.Redis;

/// <summary>The process that Redis clients talk to: an instance on the embedded store, or a proxy in front of it.</summary>
internal sealed class RedisDoor(HoldfastProcess instance, ProxyProcess? proxy) : IAsyncDisposable
{
    public Uri Redis => proxy?.Redis ?? instance.Redis!;

    public int Id => proxy?.Id ?? instance.Id;

    public string Output => instance.Output + proxy?.Output;

    /// <param name="environment">For both processes.</param>
    public static async Task<RedisDoor> StartAsync(
        TemporaryFolder folder,
        bool hasProxy,
        string drain,
        (string, string)[] environment
    )
    {
        var instance = await HoldfastProcess.StartAsync(folder.Combine("data"), drain: drain, environment: environment);
        try
        {
            (string, string)[] shutdown = [("HOLDFAST__SHUTDOWN__DRAIN", drain), ("HOLDFAST__SHUTDOWN__TIMEOUT", "5m")];
            return new(
                instance,
                hasProxy ? await ProxyProcess.StartAsync([instance.Redis!], [.. environment, .. shutdown, Waits.Longest]) : null
            );
        }
        catch
        {
            await instance.DisposeAsync();
            throw;
        }
    }

    public async Task<int> ExitAsync()
    {
        if (proxy is not null)
        {
            return await proxy.ExitAsync();
        }

        await instance.WaitForExitAsync();
        return instance.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        await (proxy?.DisposeAsync() ?? default);
        await instance.DisposeAsync();
    }
}
