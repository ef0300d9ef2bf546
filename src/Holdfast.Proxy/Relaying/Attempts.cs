using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Instances;

namespace Holdfast.Proxy.Relaying;

/// <summary>Where the commands of one burst have failed, and where they go next. It does no I/O.</summary>
internal sealed class Attempts(InstancePool pool)
{
    private readonly List<ProxiedInstance> _tried = [];

    /// <summary>Those that have failed since the last pause.</summary>
    private readonly List<ProxiedInstance> _failed = [];

    private bool _mayStartOver = true;

    public bool HasFailed { get; private set; }

    /// <summary>The instance that gets a strike if another one serves the commands without a hang.</summary>
    public ProxiedInstance? Suspect { get; set; }

    /// <summary>The error of an instance for the first command, if waiting would not help.</summary>
    public string? Hopeless { get; private set; }

    /// <summary>Returns null if the commands must wait, or fail.</summary>
    /// <param name="isLate">True once their time to wait is over. They then go only to an instance that can serve.</param>
    /// <param name="needsFence">True to prefer an instance that can stop the writes of the lost link.</param>
    public ProxiedInstance? ChooseNext(bool isLate, bool needsFence)
    {
        if (needsFence && pool.Choose(one => one.CanFenceNow && !_failed.Contains(one)) is { } fencing)
        {
            return fencing;
        }

        var next = Choose(isLate);

        // A closed connection says little about its instance, so that gets one more attempt at once.
        var fallsShort = next is null || (needsFence && !next.CanFence);
        if (fallsShort && _mayStartOver && _failed.Count > 0)
        {
            StartOver();
            next = ChooseNext(isLate, needsFence);
        }

        return next;
    }

    /// <summary>Whether this instance has had the commands.</summary>
    public bool HasTried(ProxiedInstance instance) => _tried.Contains(instance);

    /// <summary>Keeps commands that are slow everywhere from going back and forth.</summary>
    public void NoteTried(ProxiedInstance instance)
    {
        HasFailed = true;
        if (!_tried.Contains(instance))
        {
            _tried.Add(instance);
        }
    }

    public void NoteFailure(ProxiedInstance instance, Goodbye? goodbye)
    {
        // A missed window or a refused receipt is no fault of the instance, so the write may return there.
        HasFailed = true;
        if (goodbye?.Reason is not (GoodbyeReason.Late or GoodbyeReason.NoReceipt))
        {
            NoteTried(instance);
            _failed.Add(instance);
        }

        if (goodbye?.Reason is GoodbyeReason.Outage or GoodbyeReason.Failure)
        {
            (Suspect, _mayStartOver) = (instance, false);
            Hopeless = goodbye.Reason == GoodbyeReason.Failure ? goodbye.Error : null;
        }
    }

    /// <summary>Lets all instances have another attempt.</summary>
    public void StartOver()
    {
        _failed.Clear();
        _mayStartOver = false;
    }

    /// <summary>Call this when the first command has its reply. The failures so far say nothing about the next one.</summary>
    public void Forget()
    {
        _failed.Clear();
        (Hopeless, _mayStartOver) = (null, true);
    }

    /// <summary>Call this when all commands have their replies.</summary>
    public void EndBurst()
    {
        _tried.Clear();
        (Suspect, HasFailed) = (null, false);
    }

    private ProxiedInstance? Choose(bool isLate) =>
        pool.Choose(one =>
            !_failed.Contains(one) && (one.State.CanServe() || (one.State == pool.Best && !isLate && Hopeless is null))
        );
}
