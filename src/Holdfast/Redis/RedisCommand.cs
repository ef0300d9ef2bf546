using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Holdfast.Configuration;
using Holdfast.Sessions;

namespace Holdfast.Redis;

internal enum RedisAction
{
    AnswerLine,
    AnswerValue,
    Hello,
    Quit,
    RefuseLock,
    Get,
    GetFields,
    GetTtl,
    Exists,
    Touch,
    TouchAndGet,
    Set,
    SetIfAbsent,

    /// <summary>As <see cref="SetIfAbsent"/>, with a number as the reply.</summary>
    SetNx,
    Delete,
}

/// <summary>A command that was understood, or its error. The bytes are borrowed from the buffer that the command was read from.</summary>
internal readonly record struct RedisCommand(RedisAction Action, SessionKey Key = default)
{
    /// <summary>The fields of .NET's distributed cache (Microsoft.Extensions.Caching.StackExchangeRedis).</summary>
    public const string AbsoluteExpiration = "ABSEXP", SlidingExpiration = "SLDEXP", Data = "DATA";

    /// <summary>The further keys of DEL.</summary>
    public SessionKey[] MoreKeys { get; private init; } = [];
    public ReadOnlySequence<byte> Value { get; private init; }
    public SessionTtl Ttl { get; private init; }

    /// <summary>Whether the command logs the client in. <see cref="Value"/> is then the token.</summary>
    public bool IsLogin { get; private init; }

    /// <summary>The fields that HMGET asks for, in capitals.</summary>
    public string[] Fields { get; private init; } = [];

    /// <summary>A reply of one line with its marker. It never contains a key or a value.</summary>
    public string Line { get; private init; } = "";

    /// <summary>The limit that refused the command, such as <c>max_ttl</c>.</summary>
    public string? Limit { get; private init; }

    /// <summary>The status of the HTTP request that would fail alike.</summary>
    public int Status { get; private init; }

    /// <summary>The version of the protocol that HELLO asks for; 0 to keep it.</summary>
    public int Protocol { get; private init; }

    public static RedisCommand Parse(RespReader arguments, HoldfastOptions options)
    {
        var limits = options.Limits;
        if (arguments.SkippedBecauseOf is { } limit)
        {
            return Error(limit == "max_value_bytes"
                ? $"the value is longer than limits.max_value_bytes ({limits.MaxValueBytes})" : $"limits.{limit} is used up, try again", limit);
        }

        var name = TextOf(arguments[0]);
        var count = arguments.Count;
        var (least, most) = name switch
        {
            "GET" or "TTL" or "EXISTS" => (2, 2),
            "SETNX" or "EXPIRE" or "PEXPIRE" => (3, 3),
            "SETEX" or "PSETEX" => (4, 4),
            "GETEX" => (2, 4),
            "DEL" or "UNLINK" => (2, RespReader.MaxArguments),
            "SET" or "HMGET" or "HMSET" => (3, RespReader.MaxArguments),
            _ => (0, 0),
        };
        if (most == 0)
        {
            return ParseConnectionCommand(name, arguments);
        }

        if (count < least || count > most)
        {
            return Error($"wrong number of arguments for '{name}'");
        }

        var keys = new SessionKey[name is "DEL" or "UNLINK" ? count - 1 : 1];
        for (var index = 0; index < keys.Length; index++)
        {
            // The rules of HTTP, except that a key may contain a slash. Keys with a NUL are the service's own.
            var argument = arguments[index + 1];
            if (argument.Length > limits.MaxKeyBytes)
            {
                return Error($"the key is longer than limits.max_key_bytes ({limits.MaxKeyBytes})", "max_key_bytes");
            }

            var key = argument.IsSingleSegment ? argument.First : argument.ToArray();
            if (key.IsEmpty || key.Span.Contains((byte)0) || !Utf8.IsValid(key.Span))
            {
                return Error("the key is empty, has a NUL or is not UTF-8");
            }

            keys[index] = new(key);
        }

        RedisCommand command = new(RedisAction.Get, keys[0]) { Ttl = options.Service.DefaultTtl };
        return name switch
        {
            "GET" => command,
            "TTL" => command with { Action = RedisAction.GetTtl },
            "EXISTS" => command with { Action = RedisAction.Exists },
            "DEL" or "UNLINK" => command with { Action = RedisAction.Delete, MoreKeys = keys[1..] },
            "EXPIRE" or "PEXPIRE" when TryParse(arguments[2], out var time) && time <= 0 => command with { Action = RedisAction.Delete },
            "EXPIRE" or "PEXPIRE" => command.WithTtl(RedisAction.Touch, arguments[2], name == "PEXPIRE", limits),
            "GETEX" => count == 2 ? command : command.WithOptions(RedisAction.TouchAndGet, arguments, 2, limits),
            "SET" => (command with { Value = arguments[2] }).WithOptions(RedisAction.Set, arguments, 3, limits),
            "SETEX" or "PSETEX" => (command with { Value = arguments[3] }).WithTtl(RedisAction.Set, arguments[2], name == "PSETEX", limits),
            "SETNX" => (command with { Value = arguments[2] }).IfAbsent(RedisAction.SetNx),
            "HMSET" => command.WithFields(arguments, limits),
            _ => command with { Action = RedisAction.GetFields, Fields = [.. Enumerable.Range(2, count - 2).Select(index => TextOf(arguments[index]))] },
        };
    }

    private static RedisCommand ParseConnectionCommand(string name, RespReader arguments)
    {
        switch (name)
        {
            case "PING" when arguments.Count == 1:
                return Answer("+PONG");
            case "PING" or "ECHO" when arguments.Count == 2:
                return new(RedisAction.AnswerValue) { Value = arguments[1] };
            case "INFO":
                return new(RedisAction.AnswerValue) { Value = new(Encoding.ASCII.GetBytes($"# Server\r\nholdfast_version:{RedisCommands.Version}\r\n")) };
            case "CLIENT" when arguments.Count > 2 && TextOf(arguments[1]) is "SETNAME" or "SETINFO":
                return Answer("+OK");
            case "SELECT" when arguments.Count == 2:
                return TryParse(arguments[1], out var database) && database == 0 ? Answer("+OK") : Error("DB index is out of range: there is only database 0");
            case "QUIT":
                return Answer("+OK") with { Action = RedisAction.Quit };
            case "AUTH" when arguments.Count is 2 or 3:
                return Answer("+OK") with { IsLogin = true, Value = arguments[arguments.Count - 1] };
            case "HELLO":
                var protocol = 0L;
                return arguments.Count > 1 && !(TryParse(arguments[1], out protocol) && protocol is 2 or 3) ? Answer("-NOPROTO unsupported protocol version")
                    : arguments.Count > 4 && TextOf(arguments[2]) == "AUTH"
                        ? new(RedisAction.Hello) { Protocol = (int)protocol, IsLogin = true, Value = arguments[4] }
                    : new(RedisAction.Hello) { Protocol = (int)protocol };
            default:
                var reason = name switch
                {
                    "EVAL" or "EVALSHA" or "SCRIPT" => "Holdfast has no scripts and no locks",
                    "KEYS" or "SCAN" or "FLUSHDB" or "FLUSHALL" or "DBSIZE" => "Holdfast does not list sessions",
                    "CLIENT" => "Holdfast has only CLIENT SETNAME and CLIENT SETINFO",
                    "MULTI" or "EXEC" or "WATCH" => "Holdfast has no transactions",
                    _ => "Holdfast has only the commands for sessions",
                };
                var shown = Encoding.Latin1.GetString(arguments[0].Slice(0, Math.Min(arguments[0].Length, 32)));
                return Error($"unknown command '{string.Concat(shown.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'))}': {reason}");
        }
    }

    /// <summary>A reply of one line that needs no storage.</summary>
    public static RedisCommand Answer(string line, int status = StatusCodes.Status400BadRequest) => new(RedisAction.AnswerLine) { Line = line, Status = status };

    public static RedisCommand Error(string message, string? limit = null) => Answer($"-ERR {message}", limit switch
    {
        "max_value_bytes" => StatusCodes.Status413PayloadTooLarge,
        "max_buffered_bytes" => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status400BadRequest,
    }) with { Limit = limit };

    /// <summary>Returns a name or a number in capitals, and an empty text for anything longer.</summary>
    private static string TextOf(in ReadOnlySequence<byte> argument) => argument.Length > 20 ? "" : Encoding.ASCII.GetString(argument).ToUpperInvariant();

    private static bool TryParse(in ReadOnlySequence<byte> argument, out long number) =>
        long.TryParse(TextOf(argument), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    /// <summary>Reads the options of SET and GETEX: EX or PX with a time, and NX.</summary>
    private RedisCommand WithOptions(RedisAction action, RespReader arguments, int first, LimitsOptions limits)
    {
        var command = this with { Action = action };
        var ifAbsent = false;
        for (var index = first; index < arguments.Count && command.Line.Length == 0; index++)
        {
            var option = TextOf(arguments[index]);
            if (option == "NX" && action == RedisAction.Set)
            {
                ifAbsent = true;
            }
            else if (option is "EX" or "PX" && index + 1 < arguments.Count)
            {
                command = command.WithTtl(action, arguments[++index], option == "PX", limits);
            }
            else
            {
                return Error("syntax error: Holdfast takes the options EX, PX and NX only");
            }
        }

        return ifAbsent && command.Line.Length == 0 ? command.IfAbsent(RedisAction.SetIfAbsent) : command;
    }

    private RedisCommand WithTtl(RedisAction action, in ReadOnlySequence<byte> argument, bool isMilliseconds, LimitsOptions limits)
    {
        if (!TryParse(argument, out var time) || time <= 0)
        {
            return Error("invalid expire time: it must be a whole number above 0");
        }

        var seconds = isMilliseconds ? ((time - 1) / 1000) + 1 : time;
        return seconds > LongestTtl(limits)
            ? Error($"the expire time is longer than limits.max_ttl ({LongestTtl(limits)} seconds): raise that setting of Holdfast", "max_ttl")
            : this with { Action = action, Ttl = new SessionTtl((int)seconds) };
    }

    /// <summary>phpredis takes its locks with NX, and releases them with a script. Without scripts, each would stay until it expires.</summary>
    private RedisCommand IfAbsent(RedisAction action) => Key.Utf8.Span.EndsWith("_LOCK"u8)
        ? Error("Holdfast has no locks: set redis.session.locking_enabled=0 in php.ini") with { Action = RedisAction.RefuseLock }
        : this with { Action = action };

    private RedisCommand WithFields(RespReader arguments, LimitsOptions limits)
    {
        if (arguments.Count != 8 || (TextOf(arguments[2]), TextOf(arguments[4]), TextOf(arguments[6])) != (AbsoluteExpiration, SlidingExpiration, Data))
        {
            return Error("HMSET needs the fields absexp, sldexp and data of .NET's distributed cache, in this order");
        }

        // An EXPIRE with the sliding expiration follows. It then finds the right expiry and does not write the value again.
        var seconds = TryParse(arguments[5], out var ticks) ? ticks / TimeSpan.TicksPerSecond : 0;
        return this with
        {
            Action = RedisAction.Set,
            Value = arguments.GetEncodedFrom(2),
            Ttl = seconds > 0 && seconds <= LongestTtl(limits) ? new SessionTtl((int)seconds).WithMargin : Ttl,
        };
    }

    private static int LongestTtl(LimitsOptions limits) => limits.MaxTtl.IsNever ? SessionTtl.MaxSeconds : limits.MaxTtl.Seconds;
}
