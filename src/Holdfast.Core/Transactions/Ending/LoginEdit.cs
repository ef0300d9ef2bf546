using System.Globalization;
using System.Text;
using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Transactions.Ending;

/// <summary>A request for one hash of Holdfast.AspNetCore. A key of another kind counts as an empty hash.</summary>
internal abstract class LoginEdit(SessionService service, SessionKey key) : SingleRequest(service)
{
    private async ValueTask<IHashValue?> ReadHashAsync() => await Transaction.ReadAsync(key) as IHashValue;

    /// <summary>Reads the fields, and the start of each value. It renews nothing, and counts as no use.</summary>
    public sealed class Listing(SessionService service, SessionKey key) : LoginEdit(service, key)
    {
        /// <summary>Enough for the times of a login, and for the name of a site.</summary>
        private const int StartBytes = 2048;

        public List<(string Field, string Value)> Fields { get; private set; } = [];

        protected override async ValueTask RunCommandAsync()
        {
            var pairs = await ReadHashAsync() is { } hash ? (await hash.SelectAllAsync(0)).Pairs : [];
            Fields = [.. pairs.Select(pair => (TextOf(pair.Field), TextOf(pair.Value)))];
        }

        private static string TextOf(ReadOnlyMemory<byte> bytes) =>
            Encoding.Latin1.GetString(bytes.Span[..Math.Min(bytes.Length, StartBytes)]);
    }

    /// <summary>Removes logins. The marks stay, because they keep a logged-out old cookie from becoming a login again.</summary>
    public sealed class Remove(SessionService service, SessionKey key, ReadOnlyMemory<byte>[] fields) : LoginEdit(service, key)
    {
        private readonly SessionKey _key = key;

        public int Removed { get; private set; }

        protected override async ValueTask RunCommandAsync()
        {
            var hash = await ReadHashAsync();
            Removed = hash is null ? 0 : await hash.RemoveAsync(fields);
            if (Removed > 0 && hash!.IsEmpty)
            {
                await Transaction.DeleteAsync(_key);
            }
            else if (Removed > 0)
            {
                Transaction.Put(_key, (EntryValue)hash!, Transaction.ExpiryToKeep(_key), Intent.Remove);
            }
        }
    }

    /// <summary>Ends the user's cookies from before the package that were never used since.</summary>
    public sealed class EndTakeover(SessionService service, SessionKey key) : LoginEdit(service, key)
    {
        private readonly SessionKey _key = key;

        protected override async ValueTask RunCommandAsync()
        {
            var seconds = Math.Min((long)LoginKeys.MaxCookieAge.TotalSeconds, Transaction.Limits.CommandLifeSeconds.Most);
            var untilMs = Transaction.NowMs + (seconds * 1000);
            var hash = await ReadHashAsync() ?? new HashValue(default, Transaction);
            await hash.SetAsync([
                Encoding.ASCII.GetBytes(LoginKeys.TakeoverEnd),
                Encoding.ASCII.GetBytes(untilMs.ToString(CultureInfo.InvariantCulture)),
            ]);
            Transaction.Put(_key, (EntryValue)hash, Math.Max(untilMs, Transaction.ExpiryToKeep(_key)));
        }
    }
}
