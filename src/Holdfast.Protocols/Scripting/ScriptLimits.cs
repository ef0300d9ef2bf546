using Holdfast.Limiting;
using Holdfast.Operations;

namespace Holdfast.Protocols.Scripting;

/// <summary>The limits of scripts, and their errors. No script can catch these.</summary>
internal static class ScriptLimits
{
    /// <summary>The compiler cannot be interrupted, and some texts cost it quadratic time.</summary>
    public const int SourceBytes = 128 * 1024;

    /// <summary>All that a script allocates, with its garbage. A byte of a string takes two.</summary>
    public const long AllocatedBytes = 128 * 1024 * 1024;

    /// <summary>Of calls through library functions, of patterns, and of tables in a reply.</summary>
    public const int Depth = 200;

    /// <summary>The values that one call may have or return, as in Redis.</summary>
    public const int Values = 8000;

    private const string Remedy = "Find the application at this address, and split or repair its script.";

    public static TimeSpan Time { get; } = TimeSpan.FromSeconds(2);

    public static OperationException TooLong() => OperationException.Beyond("a script is longer than 128 KiB", Remedy);

    public static OperationException TooSlow() => OperationException.Beyond("a script ran for more than 2 s", Remedy);

    public static OperationException StorageTooSlow() =>
        new("a script ran for more than 2 s, because the storage is slow", Outcome.Busy);

    public static OperationException TooLarge() => OperationException.Beyond("a script allocated more than 128 MiB", Remedy);

    public static OperationException TooDeep() =>
        OperationException.Beyond("a script reached lua stack limit: its calls, patterns or tables nest too deeply", Remedy);

    public static OperationException TooMany() =>
        new(
            "too many long scripts are running, try again",
            Outcome.Busy,
            new(RefusalKind.Limit, "too many long scripts run at once", Remedy)
        );

    /// <param name="name">Holdfast's own name of the function.</param>
    public static OperationException NotOffered(string name) =>
        new(
            $"scripts cannot use {name} on Holdfast",
            Outcome.Invalid,
            new(RefusalKind.UnknownCommand, $"scripts cannot use {name}", "Change the script, or run it on a Redis of its own.")
        );
}
