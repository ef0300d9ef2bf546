using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Xunit;

namespace Holdfast.Testing.Users;

/// <summary>One element of the reply to <c>SESSIONS LIST</c>.</summary>
internal sealed record Device(
    string Handle,
    bool Current,
    long? Started,
    long? LastUsed,
    long? Expires,
    string? Label,
    bool Complete
);

/// <summary>Sessions of Express with Passport, and the commands about their users.</summary>
internal static class UserCalls
{
    public const string Guest = """{"cookie":{"originalMaxAge":null}}""";

    public static string SessionOf(string user, int page = 0) =>
        $$"""{"cookie":{"originalMaxAge":null},"passport":{"user":"{{user}}"},"page":{{page}}}""";

    /// <summary>The same name gives the same key.</summary>
    public static string KeyOf(string name, string prefix = "sess:") =>
        $"{prefix}aZ{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..30].Replace('+', '-').Replace('/', '_')}";

    public static string HandleOf(string key, int database = 0) =>
        Convert.ToHexStringLower(Tombstones.DigestOf(Databases.KeyOf(database, Encoding.UTF8.GetBytes(key))).AsSpan(0, 8));

    extension(RedisSocket client)
    {
        /// <summary>Returns the key of the session.</summary>
        public async Task<string> LogInAsync(string user, string device, string prefix = "sess:", int seconds = 3600)
        {
            var key = KeyOf(device, prefix);
            Assert.Equal("+OK\r\n", await client.AskAsync("SET", key, SessionOf(user), "EX", $"{seconds}"));
            return key;
        }

        public async Task<bool> HasAsync(string key) => await client.AskAsync("EXISTS", key) == ":1\r\n";

        /// <param name="question">The user, and the options.</param>
        public async Task<List<Device>> ListAsync(params string[] question)
        {
            var reply = await client.AskAsync(["SESSIONS", "LIST", .. question]);
            Assert.True(reply[0] == '*', reply);
            Queue<string> lines = new(reply.Split("\r\n"));
            return [.. Enumerable.Range(0, (int)NumberOf(lines.Dequeue()[1..])!).Select(_ => ReadDevice(lines))];
        }

        /// <summary>Checks that the user has exactly these sessions, in this order.</summary>
        public async Task ExpectAsync(string user, params string[] keys) =>
            Assert.Equal(keys.Select(key => HandleOf(key)), (await client.ListAsync(user)).Select(device => device.Handle));

        /// <summary>No answer is complete before the first login, so somebody logs in.</summary>
        public async Task UntilCompleteAsync()
        {
            await client.LogInAsync("first", "first login");
            await Eventually.TrueAsync(
                async () => await client.AskAsync("SESSIONS", "COMPLETE", "first") == ":1\r\n",
                "a complete index"
            );
        }
    }

    private static long? NumberOf(string? text) => text is null ? null : long.Parse(text, CultureInfo.InvariantCulture);

    private static Device ReadDevice(Queue<string> lines)
    {
        var fields = Enumerable.Range(0, (int)NumberOf(lines.Dequeue()[1..])! / 2).ToDictionary(_ => Next()!, _ => Next());
        return new(
            fields["handle"]!,
            fields["current"] == "1",
            NumberOf(fields["started"]),
            NumberOf(fields["last_used"]),
            NumberOf(fields["expires"]),
            fields["label"],
            fields["complete"] == "1"
        );

        string? Next() =>
            lines.Dequeue() switch
            {
                "$-1" => null,
                ['$', ..] => lines.Dequeue(),
                var number => number[1..],
            };
    }
}
