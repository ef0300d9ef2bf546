using Holdfast.Operations;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>Returns null if no command has this name, in any case.</summary>
public delegate CommandSpec? CommandLookup(ReadOnlySpan<byte> name);

/// <summary>The part of a command's row that describes the command. The proxy sees only this part, and the server adds the method.</summary>
/// <remarks>
/// The program gives the proxy a <c>CommandLookup</c>. With a table of traits in this project, each command would need two rows
/// that agree.
/// </remarks>
/// <param name="Name">In capitals.</param>
/// <param name="Arity">As in Redis: the number of strings with the name, or minus their least number.</param>
/// <param name="Operation">The effect on each key. The needed rights follow from this.</param>
public abstract record CommandSpec(string Name, int Arity, Keys Keys, Operation Operation, Traits Traits)
{
    /// <summary>For a command whose arguments decide what it does. <see cref="Operation"/> is then the usual case.</summary>
    public Func<Arguments, Operation>? OperationOf { get; init; }

    /// <summary>For a command that is <see cref="Traits.Idempotent"/> only with some arguments.</summary>
    public Func<Arguments, bool>? IsIdempotentWith { get; init; }

    /// <summary>Whether it may be sent again after its reply was lost. For EXEC, the queued commands decide.</summary>
    public Repeat RepeatOf(Arguments arguments)
    {
        if (!Takes(arguments.Count))
        {
            return Repeat.Freely;
        }

        if (((OperationOf?.Invoke(arguments) ?? Operation) & ~(Operation.Read | Operation.List)) == 0 && !Has(Traits.RunsScript))
        {
            return Repeat.Freely;
        }

        return Has(Traits.Idempotent) && IsIdempotentWith?.Invoke(arguments) is not false ? Repeat.BehindFence : Repeat.Never;
    }

    public bool Has(Traits trait) => (Traits & trait) != 0;

    public bool Takes(int count) => Arity >= 0 ? count == Arity : count >= -Arity;
}
