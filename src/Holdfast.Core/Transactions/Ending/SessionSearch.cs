using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Transactions.Ending;

/// <summary>Finds those of some keys that exist, and contain a text. It renews nothing, and counts as no use.</summary>
/// <param name="text">Null for any value.</param>
internal sealed class SessionSearch(SessionService service, SessionKey[] keys, byte[]? text) : SingleRequest(service)
{
    public List<SessionKey> Found { get; } = [];

    public override async ValueTask RunAsync()
    {
        Found.Clear();
        Array.ForEach(keys, key => Transaction.Expect(key, text is null ? Reads.Metadata : Reads.Values));
        foreach (var key in keys)
        {
            if (text is null ? await Transaction.ExistsAsync(key) : await ContainsAsync(await Transaction.ReadAsync(key), text))
            {
                Found.Add(key);
            }

            Transaction.ForgetRead(key); // or busy sessions would make the search begin again and again
        }
    }

    /// <summary>A field of a hash counts as <c>;name=value;</c>, so that a text can name a whole value.</summary>
    private static async ValueTask<bool> ContainsAsync(EntryValue? value, byte[] text) =>
        (value as IHashValue ?? (value as StringValue)?.As<HashValue>()) is { } hash
            ? (await hash.SelectAllAsync(0)).Pairs.Any(pair =>
                Contains([.. ";"u8, .. pair.Field.Span, .. "="u8, .. pair.Value.Span, .. ";"u8], text)
            )
            : value is StringValue whole && Contains(whole.Bytes.Span, text);

    private static bool Contains(ReadOnlySpan<byte> value, byte[] text) => value.IndexOf(text) >= 0;
}
