using Holdfast.Frameworks.Serializers;
using static Holdfast.Frameworks.IdForm;
using static Holdfast.Frameworks.KeyForm;

namespace Holdfast.Frameworks;

/// <summary>All that Holdfast knows of web frameworks. A new framework is one row.</summary>
/// <remarks>The tests hold the rows against recordings of the real frameworks, and against the manual.</remarks>
internal static class FrameworkTable
{
    private static readonly IdForm s_guid = new(Hex + "-", 36) { Test = static id => Guid.TryParse(id, out _) };
    private static readonly IdForm s_idOfPhp = new(Digits + Small + Capitals + ",-", 22, 256);
    private static readonly IdForm s_sha256 = new(Hex, 64);

    private static readonly Framework[] s_rows =
    [
        new("aspnetcore", "ASP.NET Core")
        {
            Keys = [Exactly("")],
            Id = s_guid,
            SharesPrefix = true,
            CookieName = ".AspNetCore.Session",
            Cookie = CookieForm.Encrypted(
                start: "CfDJ8",
                "For a login, give the user's id with --user instead. For an ISession, unprotect the cookie's Base64 in the "
                    + "application with the IDataProtector for \"SessionMiddleware\", and ask again with the result."
            ),
            DeletedBy = null,
            Reuse = IdReuse.Always,
            NeedsForFinalLogouts = "with the package Holdfast.AspNetCore",
            Renewal = Renewal.Expire,
            Format = new(Serializer.AspNetCore) { Field = "data" },
        },
        new("django", "Django")
        {
            Keys = [AfterName(":1", ":django.contrib.sessions.cache")],
            Id = new(Digits + Small, 32),
            AfterOwnPrefix = ":1:django.contrib.sessions.cache",
            OtherPrefixes = [":1:django.contrib.sessions.cached_db"],
            CookieName = "sessionid",
            Cookie = CookieForm.Plain,
            DeletedBy = "logout() or session.flush()",
            Reuse = IdReuse.Never,
            Renewal = Renewal.None,
            MayDropCookie = true,
            DeletesRejectedSessions = true,
            Format = new(Serializer.Pickle, Serializer.Json) { Logins = [new("_auth_user_id")] },
        },
        new("express", "Express")
        {
            Keys = [Exactly("sess:")],
            Id = new(Base64Url + "+/=", 20, 256),
            CookieName = "connect.sid",
            Cookie = CookieForm.Signed,
            DeletedBy = "session.destroy() or Passport's logout()",
            Reuse = IdReuse.Never,
            Renewal = Renewal.Expire,
            Format = new(Serializer.Json) { Logins = [new("passport.user")] },
        },
        new("laravel", "Laravel")
        {
            Keys =
            [
                AfterName("laravel-database-laravel-", "cache-"),
                AfterName("laravel_database_laravel_", "cache_"),
                AfterName("laravel_", "database_"),
                AfterName("laravel_database_laravel_", "cache_:"),
                AfterName("laravel_database_laravel_", "cache:"),
            ],

            // Its login limiter has the same prefix before a SHA-1, and must go on counting after a delete.
            Id = new(Digits + Small + Capitals, 40) { Test = static id => id.ContainsAnyInRange((byte)'A', (byte)'Z') },
            SharesPrefix = true,
            Lock = ("session:", ""),
            CookieName = "laravel_session",
            Cookie = CookieForm.Encrypted(
                start: """{"iv":""",
                "On a web server, 'php artisan tinker' prints the id for Str::afterLast(Crypt::decryptString(urldecode('COOKIE')), '|'). "
                    + "Ask again with that id."
            ),
            DeletedBy = "session()->invalidate()",
            Reuse = IdReuse.ForGuests,
            Renewal = Renewal.Save,
            Format = new(Serializer.Php) { Logins = [new("login_web_*"), new("login_*") { IsOfOtherUsers = true }] },
        },
        new("mediawiki", "MediaWiki")
        {
            Keys = [AfterName("my_wiki", ":MWSession:")],
            Id = new(Digits + Small, 32),
            AfterOwnPrefix = ":MWSession:",
            CookieName = "my_wiki_session",
            Cookie = CookieForm.NamedAfterSite,
            DeletedBy = "Special:UserLogout",
            Reuse = IdReuse.Never,
            Renewal = Renewal.None,
            Format = new(Serializer.MediaWiki, Serializer.Php) { Sections = ["data", "metadata"], Logins = [new("userId")] },
        },
        new("php", "PHP")
        {
            Keys = [Exactly("PHPREDIS_SESSION:")],
            Id = s_idOfPhp,
            Lock = ("", "_LOCK"),
            CookieName = "PHPSESSID",
            Cookie = CookieForm.Plain,
            DeletedBy = "session_destroy()",
            Reuse = IdReuse.UnlessChecked,
            NeedsForFinalLogouts = "with session.use_strict_mode = 1",
            Renewal = Renewal.Expire,
            MayDropCookie = true,
            Format = new(Serializer.Php),
        },
        new("rails", "Rails")
        {
            Keys = [AfterName("", "_session_id:2::")],
            Id = s_sha256,
            AfterOwnPrefix = ":_session_id:2::",
            OtherPrefixes = ["_session_id:"],
            CookieName = "_session_id",
            Cookie = CookieForm.Hashed,
            DeletedBy = "reset_session or Devise's sign_out",
            Reuse = IdReuse.Never,
            Renewal = Renewal.Save,
            MayDropCookie = true,
            Format = new(Serializer.RailsCache)
            {
                Logins = [new("warden.user.user.key", "0.0"), new("warden.user.*", "0.0") { IsOfOtherUsers = true }],
            },
        },
        new("spring", "Spring Session")
        {
            Keys = [Exactly("spring:session:sessions:")],
            Id = s_guid,
            AfterOwnPrefix = ":sessions:",
            BeforeIdOfTimer = "expires:",
            CookieName = "SESSION",
            Cookie = CookieForm.Base64,
            DeletedBy = "invalidate()",
            Reuse = IdReuse.Never,
            NeedsForFinalLogouts = "with the default repository, because the indexed one deletes no session",
            Renewal = Renewal.SaveAndExpireAt,
            Format = new(Serializer.Java, Serializer.Json)
            {
                FieldPrefix = "sessionAttr:",
                Logins = [new("SPRING_SECURITY_CONTEXT", "authentication.principal.username", "authentication.principal")],
            },
        },
        new("symfony", "Symfony")
        {
            Keys = [Exactly("sf_s")],
            Id = s_idOfPhp,
            CookieName = "PHPSESSID",
            Cookie = CookieForm.Plain,
            DeletedBy = "invalidate()",
            Reuse = IdReuse.Never,
            Renewal = Renewal.Save,
            MayDropCookie = true,
            Format = new(Serializer.Php)
            {
                Sections = ["_sf2_attributes"],
                Logins = [new("_security_main", "*.0.id"), new("_security_*", "*.0.id") { IsOfOtherUsers = true }],
            },
        },
        new("flask", "Flask-Session")
        {
            Keys = [Exactly("session:")],
            Id = new(Base64Url, 43),
            CookieName = "session",
            Cookie = CookieForm.Signed,
            DeletedBy = "session.clear() without a flash message",
            Reuse = IdReuse.Never,
            Renewal = Renewal.Save,
            Format = new(Serializer.Pickle, Serializer.MessagePack, Serializer.Json) { Logins = [new("_user_id")] },
        },
        new("rack", "Rack")
        {
            Keys = [Exactly("2::"), Exactly("rack:session:2::")],
            Id = s_sha256,
            AfterOwnPrefix = ":2::",
            CookieName = "rack.session",
            Cookie = CookieForm.Hashed,
            DeletedBy = "session.destroy",
            Reuse = IdReuse.Never,
            Renewal = Renewal.Save,
            MayDropCookie = true,
            Format = new(Serializer.Marshal) { Logins = [new("warden.user.default.key")] },
        },
        new("scs", "scs for Go")
        {
            Keys = [Exactly("scs:session:")],
            Id = new(Base64Url, 43),
            CookieName = "session",
            Cookie = CookieForm.Plain,
            DeletedBy = "Destroy() or RenewToken()",
            Reuse = IdReuse.Never,
            Renewal = Renewal.None,
            Format = new(Serializer.Gob),
        },
        new("gorilla", "gorilla/sessions")
        {
            Keys = [Exactly("session_")],
            Id = new(Capitals + "234567", 52),
            CookieName = "session",
            Cookie = CookieForm.SecureCookie,
            DeletedBy = "a negative MaxAge",
            Reuse = IdReuse.Always,
            NeedsForFinalLogouts =
                "with sessions.final_logout_prefixes, and only if the application clears the ID of each new session",
            Renewal = Renewal.None,
            Format = new(Serializer.Gob, Serializer.Json),
        },
    ];

    public static IReadOnlyList<Framework> All => s_rows;

    /// <summary>For sessions whose framework is unknown.</summary>
    public static SessionFormat AnyFormat { get; } =
        new([.. s_rows.SelectMany(row => row.Format.Serializers).Distinct()])
        {
            HasPlainFields = true,
            Sections = [.. s_rows.SelectMany(row => row.Format.Sections)],
            Logins = [.. s_rows.SelectMany(row => row.Format.Logins)],
        };

    /// <summary>Returns the framework whose default form a key has, or null.</summary>
    public static Framework? FindByDefaultKey(ReadOnlySpan<byte> key)
    {
        foreach (var framework in s_rows)
        {
            if (framework.HasDefaultKey(key))
            {
                return framework;
            }
        }

        return null;
    }

    /// <summary>Whether a key is only the GUID of a user or a product, which has version 4 or 7. ASP.NET Core writes 16 random bytes.</summary>
    /// <remarks>One of its 32 sessions looks the same by chance. A sample can do without those.</remarks>
    public static bool IsUsualGuid(ReadOnlySpan<byte> key) =>
        s_guid.Fits(key) && Guid.Parse(key) is { Version: 4 or 7, Variant: >= 0x8 and <= 0xB };
}
