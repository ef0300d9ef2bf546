using System.Buffers;
using System.Collections.Frozen;
using System.Text;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>Words that programs put into their keys. Text that consists of them tells nothing about a user.</summary>
internal static class KnownWords
{
    private const int MaxWordBytes = 16;

    private const string Words =
        "access account anon anonymous api app application auth basket blacklist by cache captcha cart central centralauth "
        + "chronology code complete config connect count counter csrf data database db default dev echo event events "
        + "expirations expires feed flag global id index job jobs key keys laravel limit limiter list lock locks login logout "
        + "main meta mwsession nonce oauth page php phpredis prod production profile queue rack rate ratelimit redis refresh "
        + "satoken seen sess session sessions shiro shop site spring staging start state stats store temp test throttle "
        + "ticket tmp token tokens tomcat user users view web";

    private static readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> s_words = Words
        .Split(' ')
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>True for known words with the separators of <c>central-login_start.token</c> between them.</summary>
    public static bool MakeUp(ReadOnlySpan<byte> text)
    {
        Span<char> word = stackalloc char[MaxWordBytes];
        var hasWord = false;
        foreach (var range in text.SplitAny("_-."u8))
        {
            if (text[range].IsEmpty)
            {
                continue;
            }

            if (Ascii.ToUtf16(text[range], word, out var length) != OperationStatus.Done)
            {
                return false;
            }

            if (!s_words.Contains(word[..length]))
            {
                return false;
            }

            hasWord = true;
        }

        return hasWord;
    }
}
