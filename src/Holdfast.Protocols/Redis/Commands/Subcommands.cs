using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <param name="Name">In capitals.</param>
/// <param name="Arity">As <see cref="CommandSpec.Arity"/>, with both names.</param>
public sealed record Subcommand(string Name, int Arity, Func<Call, ValueTask<Reply>> RunAsync)
{
    /// <summary>For one that never waits.</summary>
    public Subcommand(string name, int arity, Func<Call, Reply> run)
        : this(name, arity, call => new ValueTask<Reply>(run(call))) { }
}

/// <summary>Runs the subcommand that the first argument names.</summary>
/// <param name="notOffered">The other subcommands of Redis 7.0, with spaces between them. Each is a refusal.</param>
/// <param name="remedy">For such a refusal.</param>
public sealed class Subcommands(Subcommand[] offered, string notOffered, string remedy = UnknownCommands.Elsewhere)
{
    public ValueTask<Reply> RunAsync(Call call) => Find(call).RunAsync(call);

    /// <summary>Whether Redis 7.0 has this subcommand, and Holdfast does not.</summary>
    public bool Refuses(string name) => notOffered.Split(' ', StringSplitOptions.RemoveEmptyEntries).Contains(name);

    /// <summary>Returns null unless the arguments name a subcommand that is offered.</summary>
    public string? NameIn(Arguments arguments) => arguments.Count > 1 ? Offered(arguments.WordAt(1))?.Name : null;

    /// <exception cref="CommandException">There is no such subcommand, or it takes another number of arguments.</exception>
    public Subcommand Find(Call call)
    {
        var (command, count) = (call.Command!, call.Arguments.Count);
        var name = call.Arguments.WordAt(1);
        if (Offered(name) is { } found)
        {
            var fits = found.Arity >= 0 ? count == found.Arity : count >= -found.Arity;
            return fits ? found : throw Errors.WrongArity(command, name.ToLowerInvariant());
        }

        if (name == "HELP")
        {
            var lines = offered.Select(row => row.Name).Prepend($"Holdfast has these subcommands of {command.Name}:");
            return new(name, -2, _ => Reply.Array([.. lines.Select(Reply.Status)]));
        }

        var start = $"ERR unknown subcommand '{UnknownCommands.Printable(call.Arguments[1].Span)}'";
        if (Refuses(name))
        {
            Refusal refusal = new(RefusalKind.UnknownCommand, $"Holdfast has no {command.Name} {name}", remedy)
            {
                IsOnlyWarning = true,
            };
            throw new CommandException($"{start}: {refusal.Cause}", refusal: refusal);
        }

        // Libraries try the subcommands of later versions on each connection, and expect this error from Redis 7.0 too.
        throw new CommandException($"{start}. Try {command.Name} HELP.");
    }

    private Subcommand? Offered(string name) => Array.Find(offered, row => row.Name == name);
}
