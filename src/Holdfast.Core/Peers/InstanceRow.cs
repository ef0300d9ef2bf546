using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace Holdfast.Peers;

/// <summary>What an instance tells its peers through the storage.</summary>
/// <param name="Id">Random, and new with each process.</param>
/// <param name="Address">Its main listener. For a wildcard, the first address of its machine.</param>
/// <param name="Urls">Where its <c>/readyz</c> may answer a peer.</param>
/// <param name="Settings">A digest of each setting that must agree, by its name.</param>
public sealed record InstanceRow(
    string Id,
    string Machine,
    string Address,
    IReadOnlyList<Uri> Urls,
    string Version,
    DateTimeOffset Started,
    IReadOnlyDictionary<string, string> Settings
)
{
    /// <summary>The final tombstones of sessions whose id the next login uses again.</summary>
    public const string ReusedIdsFormat = "reused ids";

    /// <summary>The stamps that mark an entry as a session. They also have its state of slack.</summary>
    public const string SessionStampsFormat = "session stamps";

    /// <summary>The index of users. Only an instance that keeps it lists this format.</summary>
    public const string UsersFormat = "users";

    public const string SecretSetting = "listing.key_file";
    public const string PreviousSecretSetting = "listing.previous_key_file";

    /// <summary>Ends the name of a secret's second digest, which ignores line ends as its cipher does.</summary>
    public const string AsText = " as text";

    /// <summary>The <see cref="Formats"/> of this release. Add each new kind of entry, and write it only when all peers list it.</summary>
    /// <remarks>Version 0.7 writes pages and trusts the history only if all its peers list those two.</remarks>
    public static IReadOnlyList<string> OwnFormats { get; } = ["pages", "history", ReusedIdsFormat, SessionStampsFormat];

    /// <summary>The kinds of entries that the instance reads and maintains.</summary>
    /// <remarks>Optional, because the row of an instance that is too old must still be read and reported.</remarks>
    public IReadOnlyList<string>? Formats { get; init; }

    /// <summary>The marks of the instance's <see cref="Storage.ValueSecrets"/>.</summary>
    /// <remarks>They stand among the formats, because version 0.7 keeps that list when it writes the rows of its peers.</remarks>
    public static IEnumerable<string> FormatsOf(IEnumerable<uint> marks) => marks.Select(mark => $"secret {mark:x8}");

    /// <summary>Whether the instance has the secret with this mark.</summary>
    public bool Knows(uint mark) => Formats?.Intersect(FormatsOf([mark])).Any() is true;

    /// <summary>When the instance last renewed the row, by the store's clock.</summary>
    public long NotedMs { get; init; }

    /// <summary>Stays the same through a restart. It is a digest, because every client can ask an instance for it.</summary>
    [JsonIgnore]
    public string Place => Digest(Encoding.UTF8.GetBytes($"{Machine} {Address}"));

    /// <summary>An instance of another version may not tell all settings.</summary>
    public bool AgreesWith(InstanceRow other, string setting) =>
        setting switch
        {
            PreviousSecretSetting => true,
            _ when setting.EndsWith(AsText, StringComparison.Ordinal) => true,
            SecretSetting when IsSecretOf(other, SecretSetting) || ReplacesSecretOf(other) || other.ReplacesSecretOf(this) =>
                true,
            _ => DigestOf(setting) is not { } own || other.DigestOf(setting) is not { } others || own == others,
        };

    /// <summary>Whether the other instance still has the listing key that this one has as its previous one.</summary>
    public bool ReplacesSecretOf(InstanceRow other) =>
        IsSecretOf(other, PreviousSecretSetting) && !IsSecretOf(this, PreviousSecretSetting);

    /// <summary>Whether the other instance seals names with a secret that is not related to this one's.</summary>
    public bool HasOtherSecretThan(InstanceRow other) =>
        !AgreesWith(other, SecretSetting) && other.DigestOf(SecretSetting) != Digest([]);

    public static string Digest(ReadOnlySpan<byte> bytes) =>
        Convert.ToHexStringLower(SHA256.HashData([.. "holdfast-peers\0"u8, .. bytes]).AsSpan(0, 8));

    private bool IsSecretOf(InstanceRow other, string ownSetting) =>
        DigestOf(ownSetting + AsText) is { } own && own == other.DigestOf(SecretSetting + AsText);

    private string? DigestOf(string setting) => Settings.GetValueOrDefault(setting);
}
