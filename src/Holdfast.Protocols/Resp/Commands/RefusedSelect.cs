using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>
/// After a refused SELECT, a connection has no database until another SELECT succeeds. phpredis ignores the error, and a pipeline has sent
/// its next commands already. Both would otherwise use the sessions of the site in database 0.
/// </summary>
/// <remarks>The connection must stay open. The session handler of phpredis 5 would reconnect, and go on in database 0 without a SELECT.</remarks>
public static class RefusedSelect
{
    public const int NoDatabase = -1;

    private static readonly Refusal s_ignored = new(
        RefusalKind.Limit,
        "it sends commands for keys although its SELECT was refused",
        "Give the application a database that this store has, or database 0 and a key prefix of its own."
    );

    public static bool IsSelect(Arguments command) => command.Count == 2 && command.Is(0, "SELECT"u8);

    /// <summary>The database of a connection after any command has failed.</summary>
    public static int DatabaseAfter(Arguments failed, int database) =>
        IsSelect(failed) && Integers.Parse(failed[1].Span) != database ? NoDatabase : database;

    /// <summary>Whether a command must get <see cref="Error"/>.</summary>
    /// <remarks>phpredis tests a pooled connection with ECHO. The error keeps it from giving this connection to another site.</remarks>
    public static bool Blocks(CommandSpec? command, int database) =>
        database == NoDatabase
        && command is not null
        && (
            command.Keys.From > 0
            || command.Has(Traits.WholeDatabase | Traits.RunsScript)
            || command.Operation.HasFlag(Operation.List)
            || command.Name is "EVAL_RO" or "EVALSHA_RO" or "ECHO"
        );

    /// <summary>Its code is not ERR, because phpredis takes ERR for a missing key.</summary>
    public static CommandException Error() =>
        new("NODB this connection has no database, because its last SELECT was refused", refusal: s_ignored);
}
