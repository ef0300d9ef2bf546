using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Storage;

namespace Holdfast.Proxy.Relaying;

/// <summary>How the search for a link has ended.</summary>
internal enum Preparation
{
    Ready,
    Failed,

    /// <summary>The instance has refused the client's login on a new link.</summary>
    LoginRefused,

    /// <summary>No instance answers, so the first command gets one of the <see cref="ProvisionalReplies"/>.</summary>
    Provisional,
}

/// <summary>Gives one client a link that is fit for its next commands, and takes the consequences when that link is lost.</summary>
internal sealed class Failover(RelayContext context, HangWatch watch)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_subscriberGrace = TimeSpan.FromSeconds(2);

    private readonly ProxyServices _services = context.Services;
    private ProxiedInstance? _instance;

    /// <summary>Since when another instance has had the storage, and that of a subscriber has not.</summary>
    private long? _behindSince;

    /// <summary>Null between two links.</summary>
    public Link? Link { get; private set; }

    /// <summary>That of the link.</summary>
    public ProxiedInstance Instance => _instance!;

    public Fencing Fencing { get; } = new();

    public Receipts Receipts { get; } = new(context);

    /// <summary>Whether the fence of a lost link must be raised before this command is sent, or gets its error.</summary>
    public bool MustFenceBefore(RelayedCommand request) =>
        Fencing.IsDue && (request.MayWrite || request.Error is not null || request is { Place: not null, MayUseKeys: true });

    /// <summary>Whether there is a link, and the client should stay with it.</summary>
    /// <inheritdoc cref="Link.IsOpen"/>
    public bool IsFit(bool asksSocket) =>
        Link is not null && Instance.IsCurrent(Link) && Link.IsOpen(asksSocket) && IsStillChosen(Instance.State);

    /// <summary>Returns true if a link is ready without a wait, as it nearly always is.</summary>
    public bool TryKeepLink()
    {
        // A command that cannot be repeated must not go to a link that has ended while it was idle.
        var asksSocket = context.Burst.Repeat == Repeat.Never;
        if (Link is not null && !IsFit(asksSocket))
        {
            Release(isReusable: Link.IsOpen(asksSocket: true));
        }

        if (Link is null && context.Client.IsInitial && !context.Attempts.HasFailed && _services.Pool.Choose() is { } chosen)
        {
            (_instance, Link) = (chosen, chosen.Links.TryTake(asksSocket));
            NameClient();
        }

        return Link is not null && !MustFenceBefore(context.Burst.First);
    }

    /// <summary>Waits for an instance, and prepares a link to it.</summary>
    public async Task<Preparation> PrepareLinkAsync()
    {
        var (attempts, result) = (context.Attempts, Preparation.Failed);
        while (result == Preparation.Failed && context.State == RelayState.Routing)
        {
            if (Link is null && context.NeedsProvisionalReply)
            {
                result = Preparation.Provisional;
            }
            else if ((Link is null ? attempts.ChooseNext(context.IsLate, Fencing.IsDue) : Instance) is { } instance)
            {
                result = await PrepareAsync(instance);
            }
            else if (attempts.Hopeless is not null)
            {
                break;
            }
            else if (!await TryPauseAsync())
            {
                context.Become(RelayState.GivingUp);
            }
        }

        if (result != Preparation.Ready)
        {
            Release(isReusable: false);
        }

        return result;
    }

    /// <summary>Decides about the commands of a link that has ended.</summary>
    /// <param name="mayHaveRun">The number of unanswered commands that may have taken effect.</param>
    /// <param name="goodbye">Null if the instance has sent none.</param>
    public void Lose(int mayHaveRun, Goodbye? goodbye, Remedy remedy)
    {
        Invariant.Check(Link is not null);
        var (link, instance) = (Link, Instance);
        var inDoubt = context.Burst.Pending[..mayHaveRun];
        var repeatsWrites = true;
        if (RepeatRule.StrictestOf(inDoubt, context.Client.Queued) != Repeat.Freely)
        {
            repeatsWrites = Fencing.TryNoteLost(link, RelayContext.HasFence(link, instance));
        }

        foreach (var request in inDoubt)
        {
            request.IsInDoubt = true;
        }

        RepeatRule.Apply(context.Burst.Pending, context.Client.Queued, repeatsWrites);
        if (goodbye?.Reason == GoodbyeReason.Late)
        {
            Fencing.NoteLate(goodbye.Timestamp);
        }
        else if (goodbye?.Reason == GoodbyeReason.NoReceipt)
        {
            Receipts.NoteRefused();
        }

        NoteFailure(instance, goodbye, remedy);
    }

    /// <summary>Goes on with a link that has the client's state already.</summary>
    public void Adopt(ProxiedInstance instance, Link link)
    {
        Release(isReusable: false);
        (_instance, Link) = (instance, link);
        NameClient();
    }

    /// <summary>Gives the link back.</summary>
    /// <param name="isReusable">Whether no command is under way on it.</param>
    public void Release(bool isReusable)
    {
        if (Link is not { } link)
        {
            return;
        }

        isReusable = isReusable && !Fencing.HasLeftTraces && link.OnMessage is null;
        var needsReset = context.Client.HasLeftTraces;
        Link = null;
        Fencing.NoteLeft(Instance);
        context.Client.LoseLink();
        Instance.Links.Release(link, isReusable, needsReset);
    }

    /// <summary>Call this when all commands have their replies, or the client has left.</summary>
    public void EndBurst()
    {
        AbandonDueFence();
        Fencing.EndBurst();
    }

    private void AbandonDueFence()
    {
        if (Fencing.Abandon() is { } name)
        {
            _services.Abandoned.Add(name, context.Client.Handshake);
        }
    }

    private void NameClient() => Link?.NameClient(context.Connection.Wire.Address);

    /// <summary>A transaction stays while its instance can serve, because it would lose its watches. A subscriber would lose messages.</summary>
    private bool IsStillChosen(InstanceState state)
    {
        if (state <= _services.Pool.Best || (state.CanServe() && (context.Client.IsInTransaction || context.Client.IsSubscribed)))
        {
            _behindSince = null;
            return true;
        }

        // After an outage, the instances return one by one, and the messages that have waited are sent just then.
        return state == InstanceState.NoStorage
            && context.Client.IsSubscribed
            && _services.Time.GetElapsedTime(_behindSince ??= _services.Time.GetTimestamp()) < s_subscriberGrace;
    }

    /// <summary>Returns false if the time is over, or the client has left. Its writes must then not be sent any more.</summary>
    private async Task<bool> TryPauseAsync()
    {
        if (context.IsLate || context.HasGivenUp())
        {
            return false;
        }

        await watch.PauseAsync(s_pause);
        context.Attempts.StartOver();
        return !context.HasGivenUp();
    }

    private async Task<Preparation> PrepareAsync(ProxiedInstance instance)
    {
        using CancellationTokenSource abandoned = new();
        watch.BeginPreparing(instance, abandoned, raisesFence: MustFenceBefore(context.Burst.First));
        var (isLoggedIn, mayRepeat, wait) = (true, true, TimeSpan.Zero);
        try
        {
            if (Link is null)
            {
                (_instance, Link) = (instance, await instance.Links.TakeAsync(abandoned.Token));
                NameClient();
                var state = context.Client;
                if (state.IsSubscribed)
                {
                    context.Listen(Link);
                    _services.Metrics.CountResubscription();
                }

                isLoggedIn = await Link.TryRestoreAsync(
                    state.Handshake,
                    state.Queued,
                    _services.Scripts,
                    state.Subscribed,
                    abandoned.Token,
                    state.LoseDatabase
                );
                state.IsProvisional &= !isLoggedIn;
            }

            if (isLoggedIn && MustFenceBefore(context.Burst.First))
            {
                if (!instance.CanFence)
                {
                    AbandonDueFence();
                }

                (mayRepeat, wait) = await Fencing.RaiseLostAsync(Link, instance, Receipts, abandoned.Token);
                AbandonDueFence(); // if it had no room
            }
        }
        catch (Exception failed) when (failed is IOException or OperationCanceledException)
        {
            if (Link is null && failed is IOException && instance.State == InstanceState.Serving)
            {
                context.Note(ClientFailure.LinkRefused);
            }

            NoteFailure(instance, Link?.Goodbye, watch.End());
            return Preparation.Failed;
        }

        var remedy = watch.End();
        if (wait > TimeSpan.Zero)
        {
            // This wait is the proxy's own, so it must not count as a hang of the instance.
            await watch.PauseAsync(wait);
        }

        if (!mayRepeat)
        {
            RepeatRule.Apply(context.Burst.Pending, context.Client.Queued, repeatsWrites: false);
        }

        if (remedy != Remedy.Wait)
        {
            NoteFailure(instance, goodbye: null, remedy);
        }

        return !isLoggedIn ? Preparation.LoginRefused
            : remedy == Remedy.Wait ? Preparation.Ready
            : Preparation.Failed;
    }

    private void NoteFailure(ProxiedInstance instance, Goodbye? goodbye, Remedy remedy)
    {
        if (Link is not null && remedy != Remedy.GiveUp && goodbye is null or { Reason: GoodbyeReason.Closing })
        {
            instance.Links.CloseIdle(); // they have probably ended too
        }

        if (Link is not null && remedy == Remedy.GiveUp && context.HasGivenUp())
        {
            instance.Links.ExpectClient();
        }

        context.Attempts.NoteFailure(instance, goodbye);
        if (remedy == Remedy.GiveUp || (goodbye?.Reason == GoodbyeReason.Late && context.IsOverdue))
        {
            context.Become(RelayState.GivingUp);
        }

        Release(isReusable: false);
    }
}
