using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>Lets the operator confirm the number before a search of <c>sessions end</c> ends many sessions.</summary>
internal sealed class EndQuestion(Terminal terminal, EndRequest request)
{
    private const string NothingEnded = "no session was ended.";

    /// <summary>A search for a text or an attribute looks for the sessions of one user, who seldom has more devices than this.</summary>
    private const int MaxSessionsOfOneUser = 10;

    /// <summary>A script can have a terminal that nobody watches, as with <c>ssh -t</c>. It must not hang for ever.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    /// <summary>Whether the command must count first. A script without a terminal is never asked.</summary>
    public bool MayBeAsked => request is { IsSearch: true, Ends: true } && terminal.CanAsk;

    /// <summary>Returns null if the sessions may end.</summary>
    /// <param name="found">The result of the same search, which has only counted.</param>
    public async Task<string?> FindObjectionAsync(EndStep found, CancellationToken cancellation)
    {
        if (found.Matched <= (request.ReadsValues ? MaxSessionsOfOneUser : 1))
        {
            return null;
        }

        var advice = request.ReadsValues ? "" : "To end only the session of one cookie, use --key-prefix instead.\n";
        var question =
            $"This ends {found.Matched:N0} sessions among {ListingFindings.Keys(found.Searched)}.\n{advice}"
            + "Their users are logged out, and this cannot be undone.";
        try
        {
            var isConfirmed = await terminal
                .ConfirmAsync(question, cancellation)
                .WaitAsync(s_timeout, TimeProvider.System, cancellation);
            return isConfirmed ? null : NothingEnded;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            terminal.Error.WriteLine();
            return NothingEnded;
        }
        catch (TimeoutException)
        {
            terminal.Error.WriteLine();
            return $"{NothingEnded} No answer came for {s_timeout.TotalMinutes} minutes. In a script, add </dev/null to skip the question.";
        }
    }
}
