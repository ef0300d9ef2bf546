using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>Which arguments of a command are keys, as Redis describes it.</summary>
/// <param name="From">The index of the first key; 0 if there is none.</param>
/// <param name="To">The index of the last key; -1 for the last argument.</param>
/// <param name="IsCounted">Whether the argument before the first key is their number.</param>
/// <param name="HasDestination">Whether the first argument is a further key, which comes before all these.</param>
public readonly record struct Keys(int From, int To, int Step = 1, bool IsCounted = false, bool HasDestination = false)
{
    public static Keys None => new(0, 0, 0);

    public static Keys First => new(1, 1);

    public static Keys FirstTwo => new(1, 2);

    /// <summary>One key after a subcommand. A subcommand without arguments, such as HELP, has none.</summary>
    public static Keys AfterSubcommand => new(2, 2);

    public static Keys All => new(1, -1);

    /// <summary>Keys and values in turn.</summary>
    public static Keys Pairs => new(1, -1, Step: 2);

    public static Keys Counted => new(2, -1, IsCounted: true);

    public static Keys DestinationAndCounted => new(3, -1, IsCounted: true, HasDestination: true);

    /// <summary>Those that EVAL declares. Its row has none, because the rights are checked for each command of the script.</summary>
    public static Keys OfScript => new(3, -1, IsCounted: true);

    /// <summary>The arguments must fit the arity.</summary>
    public int CountIn(Arguments arguments)
    {
        var most = From == 0 ? 0 : (((To < 0 ? arguments.Count + To : Math.Min(To, arguments.Count - 1)) - From) / Step) + 1;
        var count = IsCounted ? (int)Math.Clamp(Integers.Parse(arguments[From - 1].Span) ?? 0, 0, most) : most;
        return HasDestination ? count + 1 : count;
    }

    /// <summary>False if the arguments count no key, or more than they have.</summary>
    public bool IsCountRightIn(Arguments arguments) =>
        !IsCounted || (Integers.Parse(arguments[From - 1].Span) is > 0 and var count && count <= arguments.Count - From);

    /// <summary>The index of a key among the strings.</summary>
    public int IndexOf(int key) =>
        (HasDestination, key) switch
        {
            (true, 0) => 1,
            (true, _) => From + ((key - 1) * Step),
            (false, _) => From + (key * Step),
        };
}
