using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Values;

namespace Holdfast.Proxy.Relaying;

/// <summary>Decides which commands may be sent again after their replies were lost. It does no I/O.</summary>
/// <remarks>
/// The instance may have run any number of them, from the first on. So a command is not repeated if a later one may have changed its key.
/// After <c>GET a</c> and <c>SET a</c>, the repeated read would show the write.
/// </remarks>
internal static class RepeatRule
{
    /// <summary>The strictest rule of these commands, within their transactions.</summary>
    /// <param name="queued">The client's open transaction before the first; null for none.</param>
    public static Repeat StrictestOf(ReadOnlySpan<RelayedCommand> requests, IReadOnlyList<RelayedCommand>? queued) =>
        RepeatsOf(requests, queued).Max() ?? Repeat.Freely;

    /// <summary>As <see cref="StrictestOf"/>, but <see cref="Repeat.Never"/> if the loss of their link would fail any of the commands.</summary>
    public static Repeat IfLost(RelayedCommand[] requests, IReadOnlyList<RelayedCommand>? queued, bool repeatsWrites)
    {
        var copies = Array.ConvertAll(requests, request => new RelayedCommand(request.Command, request.Arguments)
        {
            IsInDoubt = true,
        });
        Apply(copies, queued, repeatsWrites);
        return Array.Exists(copies, copy => copy.Error is not null) ? Repeat.Never : StrictestOf(requests, queued);
    }

    /// <summary>Gives an error to each command in doubt that must not be sent again.</summary>
    /// <param name="queued">The client's open transaction before the first; null for none.</param>
    /// <param name="repeatsWrites">False if a first attempt could still take effect after its repeat.</param>
    public static void Apply(ReadOnlySpan<RelayedCommand> requests, IReadOnlyList<RelayedCommand>? queued, bool repeatsWrites)
    {
        var repeats = RepeatsOf(requests, queued);
        LaterWrites renewals = new(),
            overwrites = new(),
            edits = new();
        for (var index = requests.Length - 1; index >= 0; index--)
        {
            var request = requests[index];
            if (!request.IsInDoubt || repeats[index] is not { } repeat)
            {
                continue;
            }

            var isRenewal = repeat == Repeat.BehindFence && request.Operation.HasFlag(Operation.Renew);
            var dependsOnKey = repeat == Repeat.Freely || isRenewal;
            var isOvertaken =
                edits.Touch(request)
                || (dependsOnKey && overwrites.Touch(request))
                || (ShowsTtl(request) && renewals.Touch(request));
            if (repeat == Repeat.Freely)
            {
                request.Error ??= isOvertaken ? ProxyErrors.Overtaken : null;
            }
            else if (repeat == Repeat.Never || isOvertaken || !repeatsWrites || request.Error is not null)
            {
                request.Error = ProxyErrors.InDoubt;
                (request.Name == "EXEC" ? QueueOf(requests[..index], repeats, queued) : [request]).ForEach(edits.Add);
            }
            else
            {
                (isRenewal ? renewals : overwrites).Add(request);
            }
        }
    }

    /// <summary>Null for a command that is only queued. EXEC is free if all of its commands are.</summary>
    private static Repeat?[] RepeatsOf(ReadOnlySpan<RelayedCommand> requests, IReadOnlyList<RelayedCommand>? queued)
    {
        var repeats = new Repeat?[requests.Length];
        var queueWrites = queued?.Any(request => request.MayWrite);
        var (isAssumed, mayRun) = (false, false);
        for (var index = 0; index < requests.Length; index++)
        {
            var request = requests[index];
            if (request.Command?.Has(Traits.EndsTransaction) is true || request.Name == "RESET")
            {
                repeats[index] = request.Name == "EXEC" && queueWrites is true ? Repeat.Never : Repeat.Freely;
                queueWrites = null;
            }
            else if (queueWrites is null)
            {
                repeats[index] = request.Repeat;
                (queueWrites, isAssumed, mayRun) = (request.Name == "MULTI" ? false : null, true, false);
            }
            else
            {
                // A MULTI before the login is refused, and the commands after the login then run at once.
                mayRun |= isAssumed && request.Name is "AUTH" or "HELLO";
                repeats[index] = mayRun && request.MayWrite ? Repeat.Never : null;
                queueWrites |= request.MayWrite;
            }
        }

        return repeats;
    }

    /// <summary>The writes that an EXEC after these commands runs.</summary>
    private static List<RelayedCommand> QueueOf(
        ReadOnlySpan<RelayedCommand> before,
        Repeat?[] repeats,
        IReadOnlyList<RelayedCommand>? queued
    )
    {
        var start = before.Length;
        while (start > 0 && !(before[start - 1].Name == "MULTI" && repeats[start - 1] is not null))
        {
            start--;
        }

        List<RelayedCommand> queue = [.. start == 0 ? queued ?? [] : [], .. before[start..]];
        return queue.FindAll(request => request.MayWrite);
    }

    private static bool ShowsTtl(RelayedCommand request) =>
        request.Name == "EXEC" || request.Command?.Has(Traits.ShowsTtl) is true;

    /// <summary>The keys that some of the later commands may have changed.</summary>
    private sealed class LaterWrites
    {
        private readonly HashSet<ReadOnlyMemory<byte>> _keys = new(BytesComparer.Instance);
        private bool _hasAny;
        private bool _hasUnnamed;

        public void Add(RelayedCommand write)
        {
            _keys.UnionWith(write.NamedKeys());
            (_hasAny, _hasUnnamed) = (true, _hasUnnamed || write.Command?.Keys is not { From: > 0 });
        }

        /// <summary>A repeated WATCH shows nothing, and the commands of a connection have no keys.</summary>
        public bool Touch(RelayedCommand earlier) =>
            earlier.Name switch
            {
                "" or "WATCH" => false,
                "EXEC" or "EVAL_RO" or "EVALSHA_RO" => _hasAny,
                _ when earlier.Command!.Has(Traits.WholeDatabase) => _hasAny,
                _ => earlier.NamedKeys().Any(key => _hasUnnamed || _keys.Contains(key)),
            };
    }
}
