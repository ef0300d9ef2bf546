using Holdfast.Frameworks.Serializers;

namespace Holdfast.Frameworks;

/// <summary>What Holdfast assumes of sessions whose framework is not in the <see cref="FrameworkTable"/>.</summary>
public static class UnknownFramework
{
    /// <summary>Tries the serializers and the logins of all frameworks.</summary>
    public static SessionFormat Format { get; } =
        new([.. FrameworkTable.All.SelectMany(row => row.Format.Serializers).Distinct()])
        {
            HasPlainFields = true,
            Sections = [.. FrameworkTable.All.SelectMany(row => row.Format.Sections)],
            Logins = [.. FrameworkTable.All.SelectMany(row => row.Format.Logins)],
        };

    /// <summary>For the sessions that only <c>sessions.final_logout_prefixes</c> names.</summary>
    public static Framework Row { get; } =
        new("other", "another framework")
        {
            Keys = [],
            Id = new(IdForm.Base64Url, KeyNames.MinIdBytes, 256),
            CookieName = "",
            Cookie = CookieForm.Plain,
            DeletedBy = "a delete",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            MayDropCookie = true,
            Format = Format,
        };
}
