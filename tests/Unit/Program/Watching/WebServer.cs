using System.Text.RegularExpressions;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Testing.Recordings;
using Holdfast.Tests.Frameworks;
using Holdfast.Watching;

namespace Holdfast.Tests.Watching;

/// <summary>A session's cookie in a simulated browser.</summary>
internal sealed record SimulatedCookie(string Id, int Secret, long ExpiresAtMs);

/// <summary>Answers a browser with the commands that the real framework has sent in the same situation.</summary>
internal sealed partial class WebServer(Recording framework, SimulatedStorage storage, Random random, string address)
{
    private readonly RecordedCommand _read = framework
        .Steps.Single(step => step is { Situation: Situation.User, Action: "page" })
        .Commands[0];

    public string Address { get; set; } = address;

    /// <summary>Goes before the framework's prefix, or replaces a short one.</summary>
    public string Prefix { get; set; } = "";

    public int DatabaseOffset { get; set; }

    /// <summary>Whether it keeps the cookie after a failed read.</summary>
    public bool HasGuard { get; set; }

    public int Secret { get; set; }

    /// <summary>Null for the framework's default.</summary>
    public int? TtlSeconds { get; set; }

    /// <summary>What it stores for each session.</summary>
    public ValueView Value { get; set; } = SampleValues.Of(framework.Name);

    public int Database => _read.Database + DatabaseOffset;

    public bool ChecksSecret => StepOf(Situation.OtherSecret, "page").Shows != "user";

    public SessionKey KeyOf(string id) => KeyOf(_read, id);

    /// <summary>Returns what the page shows, and changes the cookie as the response does.</summary>
    public string Serve(UserWatch instance, string action, ref SimulatedCookie? cookie, bool storeFails = false)
    {
        cookie = cookie?.ExpiresAtMs <= storage.NowMs ? null : cookie;
        var situation = SituationOf(cookie);
        if (storeFails)
        {
            instance.NoteTrouble(
                [KeyOf(cookie?.Id ?? framework.NewId(random))],
                new(HasFailed: true, TimeSpan.FromSeconds(1), IsLostRead: true)
            );
            cookie = HasGuard || StepOf(Situation.StoreFails, "page").Cookie is "kept" or "{old}" ? cookie : null;
            return "error";
        }

        if (situation == Situation.User ? action == "login" : action == "logout")
        {
            action = "page";
        }

        var (step, client) = (StepOf(situation, action), storage.Connect(instance, Address));
        Dictionary<string, string> ids = new() { ["{old}"] = cookie?.Id ?? "" };
        var ttlSeconds = 0;
        foreach (var command in step.Commands)
        {
            var key = KeyOf(command, IdOf(Symbol().Match(command.Key).Value));
            ttlSeconds = TtlSeconds ?? command.TtlSeconds;
            switch (command.Name)
            {
                case "GET" or "HMGET" or "HGETALL" or "EXISTS":
                    storage.Get(client, key);
                    break;
                case "SET" or "SETEX" or "HMSET":
                    // A time in the value changes its size a little.
                    storage.Set(
                        client,
                        key,
                        ttlSeconds,
                        size: command.Bytes + random.Next(3),
                        hasLogin: command.HasLogin,
                        value: Value
                    );
                    break;
                case "EXPIRE" or "PEXPIREAT":
                    storage.Set(client, key, ttlSeconds, KeyWrite.Renew);
                    break;
                case "DEL" or "UNLINK":
                    storage.Delete(client, key);
                    break;
                default:
                    throw new NotSupportedException(command.Name);
            }
        }

        cookie = step.Cookie switch
        {
            "kept" => cookie,
            "dropped" => null,
            var symbol => new(IdOf(symbol), Secret, step.CookieExpires ? storage.NowMs + (1000L * ttlSeconds) : long.MaxValue),
        };
        return step.Shows;

        string IdOf(string symbol) => ids.GetValueOrDefault(symbol) ?? (ids[symbol] = framework.NewId(random));
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Symbol();

    private Situation SituationOf(SimulatedCookie? cookie)
    {
        if (cookie is null)
        {
            return Situation.NoCookie;
        }

        // Django checks the secret only after it has found the session.
        var isStored = storage.Has(KeyOf(cookie.Id));
        var readsFirst = StepOf(Situation.OtherSecret, "page").Commands.Any(command => command.Key == _read.Key);
        return cookie.Secret != Secret && ChecksSecret && (isStored || !readsFirst) ? Situation.OtherSecret
            : !isStored ? Situation.Missing
            : storage.Entries[KeyOf(cookie.Id)].HasLogin ? Situation.User
            : Situation.Guest;
    }

    private RecordedStep StepOf(Situation situation, string action) =>
        framework.Steps.First(step => step.Situation == situation && step.Action == action);

    private SessionKey KeyOf(RecordedCommand command, string id)
    {
        var start = command.Key[..command.Key.IndexOf('{', StringComparison.Ordinal)];
        var prefix =
            Prefix is "" ? start
            : start.StartsWith("spring:", StringComparison.Ordinal) ? $"{Prefix}sessions:"
            : Prefix + (start.Length > "PHPREDIS_SESSION:".Length || start.StartsWith('_') ? start : "");
        return SimulatedStorage.KeyOf(command.Database + DatabaseOffset, prefix + id);
    }
}
