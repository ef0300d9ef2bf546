using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The options of ZADD. Redis reads them for ZINCRBY too.</summary>
/// <param name="FirstScore">The index of the first argument after the options.</param>
internal readonly record struct AddOptions(int FirstScore)
{
    public bool IfAbsent { get; private init; }

    public bool IfPresent { get; private init; }

    public bool IfGreater { get; private init; }

    public bool IfLess { get; private init; }

    /// <summary>True if the reply also counts the members that have got another score.</summary>
    public bool CountsChanged { get; private init; }

    public bool Increments { get; init; }

    public bool IsNone => FirstScore == 2;

    /// <summary>It refuses nothing: <see cref="Check"/> does.</summary>
    public static AddOptions Read(Arguments arguments)
    {
        AddOptions options = new(FirstScore: 2);
        while (options.FirstScore < arguments.Count && options.With(arguments.WordAt(options.FirstScore)) is { } more)
        {
            options = more with { FirstScore = options.FirstScore + 1 };
        }

        return options;
    }

    /// <exception cref="CommandException">The options do not fit each other, or the arguments after them.</exception>
    public void Check(Arguments arguments)
    {
        var rest = arguments.Count - FirstScore;
        if (rest == 0 || rest % 2 != 0)
        {
            throw Errors.Syntax();
        }

        if (IfAbsent && IfPresent)
        {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        }

        if ((IfAbsent && (IfGreater || IfLess)) || (IfGreater && IfLess))
        {
            throw new CommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        }

        if (Increments && rest > 2)
        {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
    }

    /// <summary>Returns the score that a member gets, or null if an option leaves it alone.</summary>
    /// <param name="old">Null for a new member.</param>
    /// <exception cref="CommandException">Infinities of both signs would be added.</exception>
    public double? Apply(double? old, double given)
    {
        if (old is null)
        {
            return IfPresent ? null : given;
        }

        if (IfAbsent)
        {
            return null;
        }

        var score = Increments ? old.Value + given : given;
        if (double.IsNaN(score))
        {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }

        return (IfGreater && score <= old) || (IfLess && score >= old) ? null : score;
    }

    /// <summary>Returns null for a word that is no option.</summary>
    private AddOptions? With(string word) =>
        word switch
        {
            "NX" => this with { IfAbsent = true },
            "XX" => this with { IfPresent = true },
            "GT" => this with { IfGreater = true },
            "LT" => this with { IfLess = true },
            "CH" => this with { CountsChanged = true },
            "INCR" => this with { Increments = true },
            _ => null,
        };
}
