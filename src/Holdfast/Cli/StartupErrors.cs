using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Cli;

/// <summary>Explains start failures that an operator can fix.</summary>
internal static class StartupErrors
{
    /// <summary>The unit starts the service again at once, which is right after a crash. A start that keeps failing would flood the log.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>Prints why a start has failed, and returns the exit code. Under systemd, it closes the stored ports and pauses.</summary>
    public static async Task<int> FailAsync(IMessages messages, string explanation, TimeProvider time)
    {
        messages.Fail(explanation);
        if (StoredSockets.Current is { } sockets)
        {
            sockets.CloseAll();
            await Task.Delay(s_pause, time, CancellationToken.None);
        }

        return ExitCode.Failure;
    }

    /// <summary>Returns null for all other failures. These are bugs, and their exceptions are shown unchanged.</summary>
    public static string? Explain(Exception failure, HoldfastOptions options)
    {
        var addresses =
            (
                options.Proxy.IsSet || !options.Service.ServesHttp
                    ? ""
                    : $"{options.Service.ListenAddress}:{options.Service.ListenPort} or "
            )
            + $"{options.Admin.ListenAddress}:{options.Admin.ListenPort}"
            + (
                (options.Redis.ListenPort ?? options.Redis.TlsPort) is { } redis
                    ? $" or {options.Redis.ListenAddress}:{redis}"
                    : ""
            );
        var hints = Platform.Current.Hints;
        return failure switch
        {
            IOException { InnerException: AddressInUseException } =>
                $"{failure.Message.TrimEnd('.').Replace("http://", "", StringComparison.Ordinal)}; '{hints.ListPorts}' shows the program that uses it, and "
                    + (
                        IsBusy(options.Admin.ListenPort) ? "admin.listen_port or HOLDFAST__ADMIN__LISTEN_PORT"
                        : IsBusy(options.Redis.ListenPort) ? "--redis"
                        : IsBusy(options.Redis.SentinelPort) ? "redis.sentinel_port"
                        : IsBusy(options.Redis.TlsPort) ? "redis.tls_port"
                        : IsBusy(options.Redis.SentinelTlsPort) ? "redis.sentinel_tls_port"
                        : IsBusy(options.Service.TlsPort) ? "http.tls_port"
                        : "--port"
                    )
                    + " sets another port.",
            SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } =>
                $"another program has just taken a port of {addresses}; '{hints.ListPorts}' shows it.",
            SocketException { SocketErrorCode: SocketError.AccessDenied } =>
                $"not allowed to listen on {addresses}: {hints.ForbiddenPort}.",
            SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } =>
                $"the name in listen_address, admin.listen_address or redis.listen_address ({addresses}) has no address: {failure.Message}.",
            SocketException { SocketErrorCode: SocketError.AddressNotAvailable } =>
                $"this machine does not have the address to listen on ({addresses}): check listen_address, admin.listen_address and redis.listen_address.",
            IOException or UnauthorizedAccessException or SocketException => failure.Message,
            _ => null,
        };

        bool IsBusy(int? port) => port is not null && failure.Message.Contains($":{port}:", StringComparison.Ordinal);
    }
}
