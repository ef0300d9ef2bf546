using System.Text;
using Holdfast.Access;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>SESSIONS</c>, with which an application lists, ends and labels the sessions of a user. Redis does not have it.</summary>
internal static class UserCommands
{
    private static readonly Subcommands s_subcommands = new(
        [
            new("LIST", -3, ListAsync),
            new("END", -3, EndAsync),
            new("COMPLETE", -3, async call => Reply.Integer((await FindAsync(call, Options.Of(call))).IsComplete)),
            new("LABEL", 4, LabelAsync),
        ],
        notOffered: ""
    );

    public static readonly Command[] Rows =
    [
        new("SESSIONS", s_subcommands, Traits.NeedsNoCondition | Traits.Idempotent | Traits.NotInScripts | Traits.Slow)
        {
            Summary = "Lists, ends and labels the sessions of a user. See docs/connect/users.md",
            Operation = Operation.Delete,
            OperationOf = arguments => EquivalentOf(arguments).Operation,
            RuledAs = arguments => EquivalentOf(arguments).Command,
        },
    ];

    /// <summary>A client needs the rights of the command with which it would do the same to one session.</summary>
    private static (string Command, Operation Operation) EquivalentOf(Arguments arguments) =>
        arguments.Count > 1 && arguments.Is(1, "END"u8) ? ("DEL", Operation.Delete)
        : arguments.Count > 1 && arguments.Is(1, "LABEL"u8) ? ("SET", Operation.Write)
        : ("GET", Operation.Read);

    private static async ValueTask<Reply> ListAsync(Call call)
    {
        var options = Options.Of(call);
        var (found, labels) = ((await FindAsync(call, options)).OfKnownApplication(), call.Transaction.Users.Labels);
        return Reply.Array([
            .. found.Live.Select(session =>
                Reply.Map(
                    Reply.String("handle"),
                    Reply.String(session.Row.Handle),
                    Reply.String("current"),
                    Reply.Integer(UserOperations.IsRowOf(session.Row, options.Current)),
                    Reply.String("started"),
                    Seconds(session.StartedMs),
                    Reply.String("last_used"),
                    Seconds(session.LastUsedMs),
                    Reply.String("expires"),
                    Seconds(session.Row.ExpiresAtMs),
                    Reply.String("label"),
                    labels.Open(session.Row.Label) is { } label ? Reply.String(Encoding.UTF8.GetBytes(label)) : Reply.Null,
                    Reply.String("complete"),
                    Reply.Integer(found.IsComplete)
                )
            ),
        ]);

        static Reply Seconds(long? ms) => ms > 0 ? Reply.Integer(ms.Value / 1000) : Reply.Null;
    }

    private static async ValueTask<Reply> EndAsync(Call call)
    {
        var options = Options.Of(call, isEnd: true);
        var found = (await FindAsync(call, options)).OfKnownApplication();
        var count = call.Transaction.Users.End(
            found,
            UserOperations.Choose(options.Handle, options.SparesCurrent ? options.Current : null),
            EndCause.Application,
            Origins.OfApplication(call.Client.Origin)
        );
        return found.HasOverflowed && options.Handle is null
            ? Reply.Error($"ERR {UserSessions.DescribeOverflow(count)}")
            : Reply.Integer(count);
    }

    private static async ValueTask<Reply> LabelAsync(Call call) =>
        Reply.Integer(await call.Transaction.Users.LabelAsync(KeyAt(call, 2), call.Arguments[3]));

    private static async ValueTask<UserSessions> FindAsync(Call call, Options options)
    {
        UserQuestion question = new(Encoding.UTF8.GetString(call.Arguments[2].Span))
        {
            Database = call.Client.Database,
            Prefix = options.Prefix,
            Guard = options.Guard,
            MayUse = prefix => FindMissingRights(call, prefix) is null,
        };
        try
        {
            return question.Mistake is { } mistake
                ? throw new CommandException($"ERR {mistake}")
                : await call.Transaction.Users.FindAsync(question, options.Current);
        }
        catch (UserQuestionException ambiguous)
        {
            var message = string.Concat(ambiguous.Message.Select(letter => letter is >= ' ' and <= '~' ? letter : '?'));
            throw new CommandException(
                $"ERR name the application with CURRENT and the key of a session, or with PREFIX and GUARD: {message}"
            );
        }
    }

    private static SessionKey KeyAt(Call call, int index)
    {
        var key = Databases.KeyOf(call.Client.Database, call.Arguments[index]);
        call.Require(key, Need.Key, "this key");
        return FindMissingRights(call, call.Arguments[index].Span) is { } refusal ? throw refusal : key;
    }

    /// <summary>Returns null if the client may run this subcommand on the keys that begin with these bytes.</summary>
    private static CommandException? FindMissingRights(Call call, ReadOnlySpan<byte> start) =>
        !call.Client.Login.TryFindCaller(out var caller) ? Errors.NotLoggedIn()
        : caller is not null
        && SessionService.FindMissingRights(caller, EquivalentOf(call.Arguments).Operation, start)
            is not Rights.None
                and var missing
            ? Errors.Forbidden(caller, missing)
        : null;

    /// <summary><c>[CURRENT key] [PREFIX text] [GUARD name]</c>, and for END also <c>[EXCEPT key] [HANDLE handle]</c>.</summary>
    private sealed record Options(SessionKey? Current, bool SparesCurrent, string? Handle, string? Prefix, string? Guard)
    {
        public static Options Of(Call call, bool isEnd = false)
        {
            var (arguments, options) = (call.Arguments, new Options(null, false, null, null, null));
            for (var index = 3; index < arguments.Count; index += 2)
            {
                var text =
                    index + 1 < arguments.Count ? Encoding.UTF8.GetString(arguments[index + 1].Span) : throw Errors.Syntax();
                options = arguments.WordAt(index) switch
                {
                    "CURRENT" when options.Current is null => options with { Current = KeyAt(call, index + 1) },
                    "EXCEPT" when isEnd && options.Current is null => options with
                    {
                        Current = KeyAt(call, index + 1),
                        SparesCurrent = true,
                    },
                    "HANDLE" when isEnd && options.Handle is null => options with { Handle = text },
                    "PREFIX" when options.Prefix is null => options with { Prefix = text },
                    "GUARD" when options.Guard is null => options with { Guard = text },
                    _ => throw Errors.Syntax(),
                };
            }

            return options;
        }
    }
}
