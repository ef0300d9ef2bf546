using System.Runtime.CompilerServices;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Instances;

namespace Holdfast.Proxy.Relaying;

/// <summary>Times a commit on an instance, before a slow write moves there. Thread-safe.</summary>
/// <remarks>
/// A move cancels the first attempt, and costs two more commits. If commits are slow everywhere, it only triples the wait. Probes cannot tell,
/// because they only read. All clients share the trials of an instance.
/// </remarks>
public sealed class CommitTrials(KnownScripts scripts, TimeProvider time)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);
    private static readonly Arguments s_commit = ProxyProtocol.Fence(ProxyProtocol.TrialName);

    private readonly ConditionalWeakTable<ProxiedInstance, Trials> _trials = [];

    /// <summary>Returns how long the last trial took, and starts the next one if that is due. Null if it failed, or is too old.</summary>
    /// <param name="login">A commit needs the right to write, and the proxy has no token.</param>
    /// <param name="maxAge">An older trial began before the write did, and may have missed the start of the trouble.</param>
    public TimeSpan? Measure(ProxiedInstance instance, Handshake login, TimeSpan maxAge)
    {
        var trials = _trials.GetValue(instance, _ => new());
        lock (trials)
        {
            if (trials.Running.IsCompleted && instance.CanWrite)
            {
                trials.Running = RunAsync(instance, login, trials);
            }

            return time.GetElapsedTime(trials.Last.Began) <= maxAge ? trials.Last.Latency : null;
        }
    }

    private async Task RunAsync(ProxiedInstance instance, Handshake login, Trials trials)
    {
        await Task.Yield(); // the caller holds locks
        var result = (time.GetTimestamp(), await TimeCommitAsync(instance, login));
        lock (trials)
        {
            trials.Last = result;
        }

        await Task.Delay(s_pause, time);
    }

    private async Task<TimeSpan?> TimeCommitAsync(ProxiedInstance instance, Handshake login)
    {
        using CancellationTokenSource timeout = new(s_timeout, time);
        try
        {
            // A new link, because a firewall may have forgotten the idle ones.
            using var link = await instance.Links.ConnectAsync(timeout.Token);
            if (
                !instance.IsCurrent(link)
                || !await link.TryRestoreAsync(login, queued: null, scripts, subscribed: null, timeout.Token)
            )
            {
                return null;
            }

            // A full disk refuses the trial, but still takes a logout.
            var began = time.GetTimestamp();
            var reply = await link.AskAsync(s_commit, timeout.Token);
            return reply.Span[0] == '+' || reply.Span.StartsWith("-OOM"u8) ? time.GetElapsedTime(began) : null;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return null;
        }
    }

    private sealed class Trials
    {
        public Task Running { get; set; } = Task.CompletedTask;

        public (long Began, TimeSpan? Latency) Last { get; set; }
    }
}
