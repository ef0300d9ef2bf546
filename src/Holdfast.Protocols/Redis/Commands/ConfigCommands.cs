using System.Globalization;
using System.Text;
using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>CONFIG</c>: the settings of Redis that have a true value here. A client can change only the key events.</summary>
internal static class ConfigCommands
{
    private const string UseFile = "Its settings are in its configuration file.";

    public static Subcommands Table { get; } = new([new("GET", -3, Get), new("SET", -4, SetAsync)], "RESETSTAT REWRITE", UseFile);

    private static Reply Get(Call call)
    {
        var (sessions, limits) = (call.Server.Sessions, call.Server.Sessions.Limits);
        var patterns = Enumerable.Range(2, call.Arguments.Count - 2).Select(index => NamePattern.At(call, index)).ToList();
        Dictionary<string, string> settings = new()
        {
            ["cluster-enabled"] = "no",
            ["databases"] = Text(sessions.Store.Supports(Databases.KeyOf(1, default), Need.Key) ? sessions.DatabaseCount : 1),
            ["latency-monitor-threshold"] = "0",
            ["latency-tracking"] = "no",
            ["maxclients"] = Text(limits.Connections.Most),
            ["maxmemory"] = "0",
            ["maxmemory-policy"] = "noeviction",
            [KeyEventClasses.Name] = sessions.Broker.Events.Classes.Letters,
            ["proto-max-bulk-len"] = Text(limits.CommandValueBytes.Most),
            ["slowlog-log-slower-than"] = "-1",
            ["slowlog-max-len"] = "0",
            ["timeout"] = Text((long)sessions.IdleTimeout.TotalSeconds),
        };
        if (call.Server.Backups is { } backups)
        {
            settings["dir"] = backups.Folder;
        }

        var found = settings.Where(setting => patterns.Exists(pattern => pattern.Matches(setting.Key)));
        return Reply.Map([
            .. found.SelectMany(setting => new[] { SpelledAsAsked(call, setting.Key), Reply.String(setting.Value) }),
        ]);
    }

    private static async ValueTask<Reply> SetAsync(Call call)
    {
        var arguments = call.Arguments;
        if (arguments.Count % 2 != 0)
        {
            throw Errors.Syntax();
        }

        if (arguments.Count > 4 || !Ascii.EqualsIgnoreCase(arguments[2].Span, KeyEventClasses.Name))
        {
            throw Errors.NotOffered(
                $"CONFIG SET can change only {KeyEventClasses.Name} in Holdfast",
                UseFile,
                isOnlyWarning: true
            );
        }

        var classes = KeyEventClasses.Parse(Encoding.Latin1.GetString(arguments[3].Span))
            ?? throw new CommandException(
                $"ERR CONFIG SET failed (possibly related to argument '{KeyEventClasses.Name}') - "
                    + "Invalid event class character. Use 'Ag$lshzxeKEtmdn'."
            );
        CheckRights(call, classes);
        call.Require(default, Need.Messages, "key events");
        return await call.Transaction.Outbox.AskBrokerAsync(async token =>
        {
            await call.Server.Sessions.Broker.Events.SetAsync(classes, call.Client.Address, token);
            return Reply.Ok;
        });
    }

    /// <summary>The events show keys, and they are on or off for all callers. Without them, another program could miss a logout.</summary>
    private static void CheckRights(Call call, KeyEventClasses classes)
    {
        call.Client.Login.TryFindCaller(out var caller);
        var needed = classes.Includes(call.Server.Sessions.Broker.Events.Classes) ? Operation.List : Operation.Flush;
        if (caller is not null && SessionService.FindMissingRights(caller, needed) is not Rights.None and var missing)
        {
            var (verb, right) = (needed == Operation.List ? "set" : "turn off", AccessList.ToText(missing));
            throw new CommandException(
                $"NOPERM this caller needs the right {right} to {verb} key events",
                Outcome.Forbidden,
                new(
                    RefusalKind.Right,
                    $"the caller {caller.Name} may not {verb} key events",
                    $"Set redis.notify_keyspace_events instead, or give the caller the right {right}."
                )
                {
                    IsOnlyWarning = true,
                }
            );
        }
    }

    /// <summary>A client looks up the reply by the name that it has sent.</summary>
    private static Reply SpelledAsAsked(Call call, string name) =>
        call
            .Arguments.From(2)
            .Where(asked => Ascii.EqualsIgnoreCase(asked.Span, name))
            .Select(Reply.String)
            .FirstOrDefault(Reply.String(name));

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
