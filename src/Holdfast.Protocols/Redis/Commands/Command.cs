using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>One row of the table of commands. Rights, the order in a pipeline, the metrics and the manual all follow from it.</summary>
/// <param name="RunAsync">
/// Runs in a transaction, after the checks of the login, the arity and the rights. After a conflict it runs again. It throws a
/// <see cref="CommandException"/> before its first change, or not at all.
/// </param>
public sealed record Command(
    string Name,
    int Arity,
    Keys Keys,
    Operation Operation,
    Func<Call, ValueTask<Reply>> RunAsync,
    Traits Traits = Traits.None
) : CommandSpec(Name, Arity, Keys, Operation, Traits)
{
    /// <summary>For a command that never waits.</summary>
    public Command(string name, int arity, Keys keys, Operation operation, Func<Call, Reply> run, Traits traits = Traits.None)
        : this(name, arity, keys, operation, call => new ValueTask<Reply>(run(call)), traits) { }

    /// <summary>For a command with subcommands and without keys.</summary>
    public Command(string name, Subcommands subcommands, Traits traits = Traits.None)
        : this(name, -2, Keys.None, Operation.None, subcommands.RunAsync, traits) => Subcommands = subcommands;

    /// <summary>Their names and arities are checked before the command is queued, as its own.</summary>
    public Subcommands? Subcommands { get; init; }

    /// <summary>A hint, by which the keys of several commands are read at one moment. A method may still read more.</summary>
    public Reads Reads { get; init; } = Reads.Values;

    /// <summary>For a command whose arguments decide what it reads.</summary>
    public Func<Arguments, Reads>? ReadsOf { get; init; }

    /// <summary>For a command that is <see cref="Traits.Unconditional"/> only with some arguments. It must not throw.</summary>
    public Func<Call, bool>? IsUnconditionalWith { get; init; }

    /// <summary>Runs once, when a client's own command has taken effect. Unlike <see cref="RunAsync"/>, it may have a lasting effect.</summary>
    public Action<Call, Reply>? OnSuccess { get; init; }

    /// <summary>The index of the destination key, which the command overwrites without a read.</summary>
    public int? ReplacedKey { get; init; }

    /// <summary>An operation whose rights the caller needs too, although the command does not perform it.</summary>
    public Operation NeedsRightsOf { get; init; }

    /// <summary>For a command that no <c>redis.conf</c> can name: the command of Redis whose rules hold for it.</summary>
    public Func<Arguments, string>? RuledAs { get; init; }

    /// <summary>For <c>COMMAND DOCS</c>; null for a command that the manual of Redis describes.</summary>
    public string? Summary { get; init; }

    /// <summary>The position in <see cref="CommandTable.All"/>.</summary>
    public int Index { get; init; }

    /// <summary>What it needs of the store, whatever its arguments; null for nothing. Of a queue or a script, each command is asked.</summary>
    public Need? Need
    {
        get
        {
            if (Has(Traits.NeedsMessages))
            {
                return Storage.Need.Messages;
            }

            if (Has(Traits.WholeDatabase))
            {
                return Storage.Need.WholeDatabase;
            }

            if (Has(Traits.NeedsNoCondition) || (Operation is Operation.None or Operation.Read && !Has(Traits.NeedsCondition)))
            {
                return null;
            }

            return Keys == Keys.None ? Storage.Need.AllDatabases : Storage.Need.Conditions;
        }
    }

    /// <summary>What holds when a client sends it alone.</summary>
    public Relaxation Relaxation =>
        (Has(Traits.NeedsNoCondition) ? Relaxation.ReadThenWrite : Relaxation.None)
        | (Has(Traits.KeyByKey) ? Relaxation.KeyByKey : Relaxation.None);
}
