using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.RealNodes;
using Holdfast.Testing.Recordings;

namespace Holdfast.Acceptance.GameDay.Recorder;

/// <summary>Reads the commands that a real Redis gets for the keys of sessions.</summary>
internal sealed partial class CommandTap(RedisSocket monitor, RedisSocket admin, string idPattern) : IAsyncDisposable
{
    private const string Marker = "end-of-step";

    public RedisSocket Admin => admin;

    public static async Task<CommandTap> OpenAsync(Uri redis, string idPattern)
    {
        var monitor = await RedisSocket.ConnectAsync(redis);
        await monitor.AskAsync("MONITOR");
        return new(monitor, await RedisSocket.ConnectAsync(redis), idPattern);
    }

    /// <summary>Returns the commands since the last call, with their real keys.</summary>
    /// <param name="quietSeconds">Some frameworks save after their response.</param>
    public async Task<List<RecordedCommand>> TakeAsync(double quietSeconds)
    {
        await RunClock.WaitAsync(quietSeconds);
        await admin.AskAsync("ECHO", Marker);
        List<RecordedCommand> commands = [];
        while (await monitor.ReadReplyAsync() is var line && !line.Contains(Marker, StringComparison.Ordinal))
        {
            string[] words = [.. Argument().Matches(line).Select(match => match.Groups[1].Value)];
            var name = words[0].ToUpperInvariant();
            var database = Number(Database().Match(line).Groups[1].Value);
            var keys = name is "DEL" or "UNLINK" ? words[1..] : words.Skip(1).Take(1);
            var hasLogin = words.Skip(2).Any(word => word.Contains("ada", StringComparison.Ordinal) && !IsRandom(word));
            commands.AddRange(
                from key in keys
                where Regex.IsMatch(key, idPattern)
                select new RecordedCommand(database, name, key, TtlOf(name, words), hasLogin, BytesOf(name, words))
            );
        }

        return commands;
    }

    public async ValueTask DisposeAsync()
    {
        await monitor.DisposeAsync();
        await admin.DisposeAsync();
    }

    private static int TtlOf(string name, string[] words) =>
        (name, words) switch
        {
            ("SETEX" or "EXPIRE", _) => Number(words[2]),
            ("PEXPIRE", _) => Number(words[2]) / 1000,
            ("SET", _) when Array.FindLastIndex(words, word => word is "EX" or "ex") is > 0 and var at => Number(words[at + 1]),
            ("SET", _) when Array.IndexOf(words, "PX") is > 0 and var at => Number(words[at + 1]) / 1000,
            _ => 0,
        };

    private static int BytesOf(string name, string[] words) =>
        name switch
        {
            "SET" => LengthOf(words[2]),
            "SETEX" => LengthOf(words[3]),
            "HMSET" => words[2..].Sum(LengthOf),
            _ => 0,
        };

    private static int LengthOf(string word) => EscapedByte().Replace(word, "?").Length;

    /// <summary>A token in a value can contain the user's name by chance.</summary>
    private static bool IsRandom(string value) => !Token().Replace(value, "").Contains("ada", StringComparison.Ordinal);

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        """
            "((?:[^"\\]|\\.)*)"
            """
    )]
    private static partial Regex Argument();

    [GeneratedRegex(@"\\(x..|.)")]
    private static partial Regex EscapedByte();

    [GeneratedRegex(@"\[(\d+) ")]
    private static partial Regex Database();

    [GeneratedRegex(@"[0-9a-zA-Z]{26,}")]
    private static partial Regex Token();
}
