using Holdfast.Admin;

namespace Holdfast.Cli;

/// <summary>
/// Repeats the search of <c>sessions end</c> until it finds no session. One pass can miss a session to which the application gives a new id
/// meanwhile.
/// </summary>
internal static class EndPasses
{
    public const int MaxPasses = 4;

    /// <summary>Returns the result of all passes, and whether the last one still found sessions.</summary>
    /// <param name="search">Runs one pass, whose number it gets, from 1.</param>
    public static async Task<(EndStep Total, bool MayHaveMissed)> RunAsync(EndRequest request, Func<int, Task<EndStep>> search)
    {
        var total = await search(1);

        // A search by prefix alone would go on ending the new logins of everybody.
        var mayHaveMissed = request is { Ends: true, ReadsValues: true } && total.Matched > 0;
        for (var pass = 2; mayHaveMissed && pass <= MaxPasses; pass++)
        {
            var next = await search(pass);
            mayHaveMissed = next.Matched > 0;
            total = total with
            {
                Matched = total.Matched + next.Matched,
                Unlisted = Math.Max(total.Unlisted, next.Unlisted),
                Unreadable = Math.Max(total.Unreadable, next.Unreadable),
                Unjudged = Math.Max(total.Unjudged, next.Unjudged),
                StopsSaves = total.StopsSaves && next.StopsSaves,
            };
        }

        return (total, mayHaveMissed);
    }
}
