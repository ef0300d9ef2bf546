using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Holdfast.Load.Protocol;

/// <summary>The sessions of a run: from a number and a seed, a key and a value, the same in every process.</summary>
/// <remarks>Values are random bytes, which no compression makes smaller: the least favourable to a store on disk.</remarks>
internal sealed class SessionSet
{
    public const int KeyLength = 32;
    public const int SessionsPerUser = 3;
    public const int ChangedBytes = 8;

    private const int PoolLength = 1 << 20;

    /// <summary>The bytes of a session of PHP around its random ones.</summary>
    private const int PhpBytes = 48;
    private const string Alphabet = "abcdefghijklmnopqrstuvwxyz234567";

    private readonly byte[] _pool;
    private readonly ulong _seed;

    /// <summary>Null for random values. Otherwise each value is this one, with the id of its user.</summary>
    private byte[]? _ofUser;

    /// <summary>Null unless each value is this one, with random bytes in its last string.</summary>
    private byte[]? _ofPhp;

    public SessionSet(int count, int valueBytes, ulong seed)
    {
        Count = count;
        ValueBytes = valueBytes;
        _seed = seed;
        _pool = GC.AllocateUninitializedArray<byte>(PoolLength + valueBytes, pinned: true);
        for (var i = 0; i + 8 <= _pool.Length; i += 8)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(_pool.AsSpan(i), Mix(seed + (ulong)i));
        }
    }

    public int Count { get; }

    public int ValueBytes { get; }

    /// <summary>What stands before the id in a key of Redis.</summary>
    public byte[] Prefix { get; private init; } = [];

    /// <summary>Where a page writes the <see cref="ChangedBytes"/> digits of its change.</summary>
    public int ChangedAt { get; private init; }

    /// <summary>As MediaWiki's: 32 letters and digits. Numbers from <see cref="Count"/> on are keys nobody stored.</summary>
    public void WriteKey(int number, Span<byte> destination)
    {
        var state = _seed ^ ((ulong)number << 20);
        for (var word = 0; word < 4; word++)
        {
            var bits = Mix(state + (ulong)word);
            for (var i = 0; i < 8; i++)
            {
                destination[(word * 8) + i] = (byte)Alphabet[(int)(bits & 31)];
                bits >>= 5;
            }
        }
    }

    /// <summary>Sessions of Express with Passport, for one thread. Each has about so many bytes.</summary>
    public static SessionSet OfUsers(int count, int bytes = 1024)
    {
        var cart = Enumerable.Range(1, (bytes - 150) / 50).Select(item => $$"""{"sku":"{{Mix((ulong)item):x16}}","count":{{item}},"price":19.5}""");
        var session = Encoding.ASCII.GetBytes(
            """{"cookie":{"originalMaxAge":86400000,"expires":"2027-01-10T12:00:00.000Z","httpOnly":true,"path":"/"},"seen":"00000000","cart":["""
                + $$$"""{{{string.Join(',', cart)}}}],"passport":{"user":{{{UserId(0)}}}}}"""
        );
        return new(count, session.Length, seed: 1) { _ofUser = session, ChangedAt = session.IndexOf("\"00000000\""u8) + 1 };
    }

    /// <summary>As <see cref="OfUsers"/>, for Django, which pickles a dictionary.</summary>
    public static SessionSet OfDjango(int count, int bytes)
    {
        var cart = Enumerable.Range(1, (bytes - 50) / 30).Select(item => Text($"item{item:D6}") + Text($"{Mix((ulong)item):x16}"));
        var session = Encoding.Latin1.GetBytes(
            $"\u0080\u0004}}({Text("seen")}{Text("00000000")}{string.Concat(cart)}{Text("_auth_user_id")}{Text($"{UserId(0)}")}u."
        );
        return new(count, session.Length, seed: 1)
        {
            _ofUser = session,
            Prefix = [.. ":1:django.contrib.sessions.cache"u8],
            ChangedAt = session.IndexOf("00000000"u8),
        };

        static string Text(string text) => $"\u008c{(char)text.Length}{text}";
    }

    /// <summary>Sessions as phpredis stores them, for one thread.</summary>
    public static SessionSet OfPhp(int count, int valueBytes, ulong seed)
    {
        var session = Encoding.ASCII.GetBytes($"{StartOfPhp(valueBytes)}{new string(' ', valueBytes - PhpBytes)}\";");
        return new(count, valueBytes, seed) { _ofPhp = session, Prefix = [.. "PHPREDIS_SESSION:"u8], ChangedAt = PhpBytes - 2 };
    }

    /// <summary>Each has nine digits.</summary>
    public static int UserId(int user) => 100_000_000 + user;

    /// <summary>The bytes are valid until the next call.</summary>
    public ReadOnlySpan<byte> Value(int number)
    {
        var random = _pool.AsSpan((int)(Mix(_seed ^ (ulong)number) % PoolLength), ValueBytes);
        if (_ofPhp is not null)
        {
            random[PhpBytes..].CopyTo(_ofPhp.AsSpan(PhpBytes - 2));
            return _ofPhp;
        }

        if (_ofUser is null)
        {
            return random;
        }

        _ = UserId(number / SessionsPerUser).TryFormat(_ofUser.AsSpan(^11..^2), out _, provider: CultureInfo.InvariantCulture);
        return _ofUser;
    }

    /// <summary>The command that saves the session of a user, with spaces between its words.</summary>
    public string SaveOf(int number)
    {
        Span<byte> key = stackalloc byte[KeyLength];
        WriteKey(number, key);
        return $"SET {Encoding.ASCII.GetString(key)} {Encoding.ASCII.GetString(Value(number))} EX 86400";
    }

    /// <summary>SplitMix64's finalizer (Steele, Lea and Flood 2014).</summary>
    public static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    /// <summary>The user's name fills the room that the digits of the length leave.</summary>
    private static string StartOfPhp(int valueBytes)
    {
        var cart = $"\";cart|s:{valueBytes - PhpBytes}:\"";
        var nameLength = PhpBytes - 2 - cart.Length - "user|s:00:\"".Length;
        return $"user|s:{nameLength}:\"{new string('a', nameLength)}{cart}";
    }
}
