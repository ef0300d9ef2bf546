using Holdfast.Frameworks.Serializers;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Transactions.Ending;

/// <summary>Says whether a session is one that an operator looks for.</summary>
public delegate ValueTask<Fit> ValueTest(SessionKey key, EntryValue value);

/// <summary>Finds those of some keys that exist, and pass a test. It renews nothing, and counts as no use.</summary>
/// <param name="test">Null for any value.</param>
public sealed class SessionSearch(SessionService service, SessionKey[] keys, ValueTest? test) : SingleRequest(service)
{
    public List<SessionKey> Found { get; } = [];

    /// <summary>The sessions of which the test could not tell.</summary>
    public int Unjudged { get; private set; }

    /// <summary>A field of a hash counts as <c>;name=value;</c>, so that a text can name a whole value.</summary>
    public static ValueTest Containing(byte[] text) =>
        async (_, value) =>
        {
            var contains = HashOf(value) is { } hash
                ? (await hash.SelectAllAsync(0)).Pairs.Any(pair =>
                    Contains([.. ";"u8, .. pair.Field.Span, .. "="u8, .. pair.Value.Span, .. ";"u8], text)
                )
                : value is StringValue whole && Contains(whole.Bytes.Span, text);
            return contains ? Fit.Yes : Fit.No;
        };

    /// <summary>A set, a list or a sorted set is no session.</summary>
    public static async ValueTask<Fit> JudgeAsync(EntryValue value, AttributeQuery query, SessionFormat format) =>
        HashOf(value) is { } hash ? query.Judge(format.Read((await hash.SelectAllAsync(0)).Pairs), format)
        : value is StringValue whole ? query.Judge(format.Read(whole.Bytes), format)
        : Fit.No;

    protected override async ValueTask RunCommandAsync()
    {
        Found.Clear();
        Unjudged = 0;
        Array.ForEach(keys, key => Transaction.Expect(key, test is null ? Reads.Metadata : Reads.Values));
        foreach (var key in keys)
        {
            var fit =
                test is null ? (await Transaction.ExistsAsync(key) ? Fit.Yes : Fit.No)
                : await Transaction.ReadAsync(key) is { } value ? await test(key, value)
                : Fit.No;
            Found.AddRange(fit == Fit.Yes ? [key] : []);
            Unjudged += fit == Fit.Unknown ? 1 : 0;
            Transaction.ForgetRead(key); // or busy sessions would make the search begin again and again
        }
    }

    private static IHashValue? HashOf(EntryValue value) => value as IHashValue ?? (value as StringValue)?.As<HashValue>();

    private static bool Contains(ReadOnlySpan<byte> value, byte[] text) => value.IndexOf(text) >= 0;
}
