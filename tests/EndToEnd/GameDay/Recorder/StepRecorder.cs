using System.Text.RegularExpressions;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.RealNodes;
using Holdfast.Testing.Recordings;

namespace Holdfast.Acceptance.GameDay.Recorder;

/// <summary>Puts a new browser into a situation, and records its next request.</summary>
/// <param name="otherSite">The same application with another secret.</param>
internal sealed class StepRecorder(Recording recording, CommandTap tap, Uri site, Uri otherSite)
{
    /// <summary>How long the recorder waits for commands after a response.</summary>
    public double QuietSeconds { get; set; } = 0.05;

    /// <summary>Returns null if the framework has no such situation.</summary>
    public async Task<RecordedStep?> RecordAsync(Situation situation, string action)
    {
        using Browser browser = new(site);
        var old = await PrepareAsync(browser, situation);
        if (situation == Situation.Guest && old is null)
        {
            return null;
        }

        // A user pauses. Symfony stores the second of the last page, and only renews a session if that has not changed.
        await RunClock.WaitAsync(1);
        var before = browser.Cookies.SingleOrDefault();
        browser.Application = situation == Situation.OtherSecret ? otherSite : site;
        var page = await (action == "page" ? browser.LoadAsync() : browser.PressAsync(action));
        var commands = await tap.TakeAsync(QuietSeconds);
        await tap.Admin.AskAsync("ACL", "SETUSER", "default", "allkeys");

        List<string?> ids = [old, .. commands.Select(IdOf).Where(id => id != old).Distinct()];
        var after = browser.Cookies.SingleOrDefault();
        var isSet = after is not null && !ReferenceEquals(after, before);
        var cookie =
            isSet ? NameOf(await FindIdAsync(browser))
            : after is null && before is not null ? "dropped"
            : "kept";
        var shows = page switch
        {
            Users.Pages.LoggedIn => "user",
            Users.Pages.Nobody => "guest",
            _ => "error",
        };
        return new(
            situation,
            action,
            shows,
            cookie,
            isSet && after!.Expires != default,
            commands.ConvertAll(command => command with { Key = command.Key.Replace(IdOf(command), NameOf(IdOf(command))) })
        );

        string NameOf(string? id) =>
            ids.IndexOf(id) switch
            {
                0 => "{old}",
                < 0 => "{new}",
                var index => $"{{{(char)('a' + index - 1)}}}",
            };
    }

    /// <summary>Returns the id of the browser's session; null if it has none.</summary>
    private async Task<string?> PrepareAsync(Browser browser, Situation situation)
    {
        if (situation == Situation.NoCookie)
        {
            await tap.TakeAsync(QuietSeconds);
            return null;
        }

        await browser.PressAsync("login");
        await tap.TakeAsync(QuietSeconds);
        if (situation == Situation.Guest)
        {
            await browser.PressAsync("logout");
            await tap.TakeAsync(QuietSeconds);
            await browser.LoadAsync();
        }

        var id = await FindIdAsync(browser);
        await (
            situation switch
            {
                Situation.Missing => tap.Admin.AskAsync("FLUSHALL"),
                Situation.StoreFails => tap.Admin.AskAsync("ACL", "SETUSER", "default", "resetkeys"),
                _ => Task.CompletedTask,
            }
        );
        return situation != Situation.Guest || await IsStoredAsync(id) ? id : null;
    }

    /// <summary>Some cookies are encrypted, so a copy of the browser shows which session it asks for.</summary>
    private async Task<string?> FindIdAsync(Browser browser)
    {
        await tap.TakeAsync(QuietSeconds);
        using var copy = browser.Copy();
        await copy.LoadAsync();
        return await tap.TakeAsync(QuietSeconds) is [var first, ..] && browser.Cookies.Count > 0 ? IdOf(first) : null;
    }

    private async Task<bool> IsStoredAsync(string? id)
    {
        var keys = await tap.Admin.AskAsync(
            "EVAL",
            "local all = redis.call('KEYS', '*') redis.call('SELECT', 1) return {all, redis.call('KEYS', '*')}",
            "0"
        );
        return id is not null && keys.Contains(id, StringComparison.Ordinal);
    }

    private string IdOf(RecordedCommand command) => Regex.Match(command.Key, recording.IdPattern).Value;
}
