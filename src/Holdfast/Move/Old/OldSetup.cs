using Holdfast.Messaging;

namespace Holdfast.Move.Old;

/// <summary>What an old store tells of its own settings. Providers often forbid the questions, and then it tells nothing.</summary>
internal sealed record OldSetup
{
    /// <summary>The key events that the store sends; null if it does not tell.</summary>
    public KeyEventClasses? KeyEvents { get; init; }

    /// <summary>0 if it does not tell.</summary>
    public int DatabaseCount { get; init; }

    public bool HasSocket { get; init; }

    public bool HasPort { get; init; }

    public bool HasSentinels { get; init; }

    /// <summary>The flush commands that the store is known to refuse.</summary>
    public IReadOnlyList<string> DisabledFlushes { get; init; } = [];

    public static async Task<OldSetup> ReadAsync(OldStore old, CancellationToken late)
    {
        OldSetup setup = new();
        try
        {
            using var link = await OldCommands.LogInAsync((await old.ConnectAsync()).Server, old.Login, late);

            // Ask this first, because a store that refuses flushes often refuses CONFIG too.
            setup = new() { DisabledFlushes = await OldFlushes.FindDisabledAsync(link, late) };
            setup = setup with
            {
                KeyEvents = await link.ReadSettingAsync(KeyEventClasses.Name, late) is { } letters
                    ? KeyEventClasses.Parse(letters)
                    : null,
                HasSocket = await link.ReadSettingAsync("unixsocket", late) is not (null or ""),
                DatabaseCount = int.TryParse(await link.ReadSettingAsync("databases", late), out var count) ? count : 0,
                HasPort = await link.ReadSettingAsync("port", late) is not (null or "0"),
            };

            // Each Sentinel listens there for the others.
            var listeners = await link.RunAsync(["PUBSUB", "NUMSUB", "__sentinel__:hello"], late);
            return setup with { HasSentinels = !listeners.Span.EndsWith(":0\r\n"u8) };
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return setup;
        }
    }
}
