using System.Text.Json;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Links;
using Holdfast.Threading;

namespace Holdfast.Proxy.Instances;

/// <summary>Keeps asking one instance for its report, on a link of its own.</summary>
internal sealed class Prober(ProxiedInstance instance, InstancePool pool, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>After this time, a probe tries a new connection. The old one may have been dropped on the way.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    private Link? _link;

    /// <summary>Runs until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            if (await ProbeAsync(stopping))
            {
                await Task.Delay(s_interval, time, stopping).ConfigureAwait(Continuations.Quietly);
            }
        }
    }

    public void Dispose()
    {
        _link?.Dispose();
        _link = null;
    }

    /// <summary>Returns false if the probe has shown nothing, and must be sent again at once.</summary>
    private async Task<bool> ProbeAsync(CancellationToken stopping)
    {
        using CancellationTokenSource timeout = new(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var isNew = _link is null;
        pool.Note(instance, static (health, now) => health.NoteAsked(now));
        try
        {
            _link ??= await instance.Links.ConnectAsync(either.Token);
            var began = time.GetTimestamp();
            var report = await AskAsync(_link, either.Token);
            var roundTrip = time.GetElapsedTime(began);
            pool.Note(instance, (health, now) => health.NoteAnswer(report, roundTrip, now));
            return true;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException or JsonException)
        {
            var isOrderly = _link?.Goodbye is not null;
            Dispose();

            // An instance closes a connection that has not logged in for ten seconds. One that hangs stays silent.
            if (either.IsCancellationRequested || !(isNew || isOrderly))
            {
                return false;
            }

            var problem = failure is IOException ? failure.Message : "its report cannot be read";
            var kind = failure switch
            {
                HandshakeException { IsOtherServer: true } => ProbeFailure.OtherServer,
                HandshakeException => ProbeFailure.Handshake,
                _ => isOrderly ? ProbeFailure.Goodbye : ProbeFailure.Unreachable,
            };
            pool.Note(instance, (health, now) => health.NoteFailure(kind, problem, now));
            return true;
        }
    }

    /// <exception cref="HandshakeException">The instance is too old for this proxy.</exception>
    private static async Task<InstanceReport> AskAsync(Link link, CancellationToken cancellationToken)
    {
        var reply = await link.AskAsync(ProxyProtocol.Probe, cancellationToken);
        var report = InstanceReport.Parse((ReplyScanner.StringIn(reply) ?? reply).Span);
        return ReleaseInfo.IsTooOld(report.Version)
            ? throw new HandshakeException($"it is Holdfast {report.Version}") { IsOtherServer = true }
            : report;
    }
}
