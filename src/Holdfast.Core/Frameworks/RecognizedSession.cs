using Holdfast.Frameworks.Serializers;

namespace Holdfast.Frameworks;

/// <summary>What the <see cref="SessionRecognizer"/> says about a session.</summary>
/// <param name="IsCertain">False if only the operator's word makes it a session.</param>
/// <param name="Value">Valid for as long as the value that was judged.</param>
public readonly record struct RecognizedSession(Framework Framework, bool IsCertain, ValueView Value)
{
    private static readonly IdAttribute[] s_usualLogins =
    [
        new("user", "id", "name", "email"),
        new("userId"),
        new("user_id"),
        new("uid"),
        new("username"),
    ];

    /// <summary>Whether its key fits <c>sessions.frameworks</c> or <c>sessions.final_logout_prefixes</c>.</summary>
    public bool IsNamed { get; init; }

    /// <summary>Whether its key has one of <c>sessions.final_logout_prefixes</c>. The operator then vouches that no id is used again.</summary>
    public bool IsListed { get; init; }

    public IdReuse Reuse => IsListed ? IdReuse.Never : Framework.Reuse;

    /// <summary>Whether Holdfast can drop the saves after a logout without dropping a login.</summary>
    public bool AllowsFinalLogout => IsListed || Framework.AllowsFinalLogouts;

    /// <param name="shortened">From <see cref="UserFinder.Shorten"/>.</param>
    public RecognizedSession With(byte[]? shortened) =>
        shortened is null ? this : this with { Value = ValueView.Of(shortened.AsMemory()) };

    /// <summary>Returns null for a guest, for a value that cannot be read, and if the framework leaves the user's place to the application.</summary>
    /// <remarks>This reads the whole value, which takes much longer than to recognize it.</remarks>
    public string? ReadUser() => FindId(Framework.Format.Logins);

    /// <summary>Also looks where applications usually keep the user. That is only likely, so no write is dropped for it.</summary>
    public bool SeemsToHaveUser() => FindId([.. Framework.Format.Logins, .. s_usualLogins]) is not null;

    private string? FindId(IdAttribute[] logins)
    {
        var format = Framework.Format;
        return logins is []
            ? null
            : LoginAttributes
                .Find(Value.Fields is { } hash ? format.Read(hash.Pairs) : format.Read(Value.Text), format.Sections, logins)
                .Find(login => login.Guard is "")
                ?.Id;
    }
}
