using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Holdfast.Storage;

/// <summary>Assertions that are on in every build. A broken invariant fails one request or connection, before it can damage a session.</summary>
public static class Invariant
{
    /// <exception cref="UnreachableException">The condition is false, which is a bug.</exception>
    public static void Check([DoesNotReturnIf(false)] bool holds, [CallerArgumentExpression(nameof(holds))] string condition = "")
    {
        if (!holds)
        {
            Fail(condition);
        }
    }

    [DoesNotReturn]
    private static void Fail(string condition) => throw new UnreachableException($"an invariant is broken: {condition}");
}
