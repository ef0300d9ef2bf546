using Holdfast.Access;
using Holdfast.Storage;

namespace Holdfast.Limiting;

public enum RefusalKind
{
    /// <summary>Holdfast, or its engine or configuration, does not offer what was asked for.</summary>
    UnknownCommand,
    Limit,
    Right,
}

/// <summary>Something that an operator must hear of, because most frameworks swallow the errors of their store.</summary>
/// <param name="Cause">Made of Holdfast's own words. It has nothing that a client sent, so there are few different ones.</param>
/// <param name="Remedy">A sentence that says what to do.</param>
public sealed record Refusal(RefusalKind Kind, string Cause, string Remedy)
{
    public static Refusal NotLoggedIn { get; } =
        new(
            RefusalKind.Right,
            "it has no valid token, password or certificate",
            "Give the application redis.password, or a token from the access file."
        )
        {
            IsOnlyWarning = true,
        };

    /// <summary>True if applications work despite it, or if a stranger can cause it. It then never changes the state of the status.</summary>
    public bool IsOnlyWarning { get; init; }

    /// <summary>
    /// The damage that even one such refusal does to an application that stores keys. The status prints it after "The application at
    /// ADDRESS", as in "has failed to find its keys". Null if the status should report only refusals that keep coming.
    /// </summary>
    public string? Harm { get; init; }

    public static Refusal HttpNotEnabled { get; } =
        new(
            RefusalKind.UnknownCommand,
            "it asks for a session over HTTP, but sessions are served only to Redis clients",
            "To serve HTTP clients too, set http.enabled to true, or add --http on."
        );

    public static Refusal FlushTurnedOff { get; } =
        new(
            RefusalKind.Right,
            "redis.allow_flush is false, which forbids FLUSHDB and FLUSHALL",
            "If the application clears its cache this way, give the cache a store of its own. To log everybody out, run 'holdfast sessions end-all'."
        );

    public static Refusal FlushOfSessions { get; } =
        FlushTurnedOff with
        {
            Cause = "it flushes a database that has live sessions",
        };

    /// <param name="asked">Has nothing that a client sent.</param>
    public static Refusal Unsupported(Limitation limitation, string asked) =>
        new(RefusalKind.UnknownCommand, limitation.CauseFor(asked), limitation.Remedy);

    public static Refusal Forbidden(Caller caller, Rights missing) =>
        new(
            RefusalKind.Right,
            $"the caller {caller.Name} may not {AccessList.ToText(missing)} this key",
            caller.IsRedisUser
                ? "Check its line in the configuration of Redis."
                : "Check the rights and the key prefixes in its line of the access file."
        );
}
