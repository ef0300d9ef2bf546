using Holdfast.Frameworks.Serializers;
using static Holdfast.Frameworks.IdForm;
using static Holdfast.Frameworks.KeyForm;

namespace Holdfast.Frameworks;

/// <summary>All that Holdfast knows of web frameworks. A new framework is one row.</summary>
/// <remarks>The tests hold the rows against recordings of the real frameworks, and against the manual.</remarks>
public static class FrameworkTable
{
    private static readonly IdForm s_idOfNode = new(Base64Url + "+/=", 20, 256);
    private static readonly IdForm s_idOfPython = new(Base64Url, 43);
    private static readonly IdForm s_smallLetters = new(Digits + Small, 32);
    private static readonly IdForm s_idOfPhp = new(Digits + Small + Capitals + ",-", 22, 256);

    private static readonly IdAttribute[] s_loginsOfDevise =
    [
        new("warden.user.user.key", "0.0"),
        new("warden.user.*", "0.0") { GuardIn = name => Between(name, "warden.user.", ".key") },
    ];

    /// <summary>The first row whose key or marks fit a session gets it. So a framework stands before the one that it builds on.</summary>
    private static readonly Framework[] s_rows =
    [
        new("fastify", "Fastify")
        {
            Keys = [Exactly("sess:")],
            Id = s_idOfNode,
            Marks = ValueMarks.Fastify,
            MarksEverySession = true,
            CookieName = "sessionId",
            Cookie = CookieForm.OfFastify,
            DeletedBy = "session.destroy()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.Save,
            Format = new(Serializer.Json) { Logins = [new("passport")] },
        },
        new("express", "Express")
        {
            Keys = [Exactly("sess:")],
            Id = s_idOfNode,
            UnmistakableId = new(Base64Url, 32) { Test = HasCapital },
            LendsKeys = true,
            Marks = ValueMarks.Express,
            MarksEverySession = true,
            CookieName = "connect.sid",
            Cookie = CookieForm.Signed,
            DeletedBy = "session.destroy() or Passport's logout()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.Expire,
            Format = new(Serializer.Json) { Logins = [new("passport.user")] },
        },
        new("better-auth", "Better Auth")
        {
            Keys = [Exactly("better-auth:")],
            Id = new(Digits + Small + Capitals, 32),
            Marks = ValueMarks.BetterAuth,
            MarksEverySession = true,
            SharesPrefix = true,
            CookieName = "better-auth.session_token",
            Cookie = CookieForm.Signed,
            DeletedBy = "signOut() or revokeSession()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            MayDropCookie = true,
            Format = new(Serializer.Json) { Logins = [new("session.userId")] },
        },
        new("authjs", "Auth.js")
        {
            Keys = [AfterName("", "user:session:")],
            Id = IdForm.Guid,
            Marks = ValueMarks.AuthJs,
            MarksEverySession = true,
            SharesPrefix = true,
            AfterOwnPrefix = ":user:session:",
            CookieName = "authjs.session-token",
            Cookie = CookieForm.Plain,
            DeletedBy = "signOut()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            Format = new(Serializer.Json) { Logins = [new("userId")] },
        },
        new("koa", "Koa")
        {
            Keys = [Exactly("koa:sess:")],
            Id = s_idOfNode,
            Marks = ValueMarks.Koa,
            MarksEverySession = true,
            CookieName = "koa.sess",
            Cookie = CookieForm.Plain,
            DeletedBy = "ctx.session = null",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            Format = new(Serializer.Json) { Logins = [new("passport.user")] },
        },
        new("aspnetcore", "ASP.NET Core")
        {
            Keys = [Exactly("")],
            Id = IdForm.Guid,
            SharesPrefix = true,
            Marks = ValueMarks.AspNetCore,
            MarksEverySession = true,
            CookieName = ".AspNetCore.Session",
            Cookie = CookieForm.Encrypted(
                start: "CfDJ8",
                "For a login, give the user's id with --user instead. For an ISession, unprotect the cookie's Base64 in the "
                    + "application with the IDataProtector for \"SessionMiddleware\", and ask again with the result."
            ),
            DeletedBy = null,
            Reuse = IdReuse.Always,
            NeedsForFinalLogouts = "with the package Holdfast.AspNetCore",
            Renewal = RenewalStyle.Expire,
            Format = new(Serializer.AspNetCore) { Field = "data" },
        },
        new("django", "Django")
        {
            Keys = [AfterName(":1", ":django.contrib.sessions.cache")],
            Id = s_smallLetters,
            UnmistakableId = s_smallLetters,
            Marks = ValueMarks.Django,
            AfterOwnPrefix = ":1:django.contrib.sessions.cache",
            OtherPrefixes = [":1:django.contrib.sessions.cached_db"],
            CookieName = "sessionid",
            Cookie = CookieForm.Plain,
            DeletedBy = "logout() or session.flush()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            MayDropCookie = true,
            DeletesRejectedSessions = true,
            Format = new(Serializer.Pickle, Serializer.Json) { Logins = [new("_auth_user_id")] },
        },
        new("laravel", "Laravel")
        {
            Keys =
            [
                AfterName("laravel-database-laravel-", "cache-"),
                AfterName("laravel_database_laravel_", "cache_"),
                AfterName("laravel-", "database-"),
                AfterName("laravel_", "database_"),
                AfterName("laravel_database_laravel_", "cache_:"),
                AfterName("laravel_database_laravel_", "cache:"),
            ],
            Id = OfLaravel,
            Marks = ValueMarks.Laravel,
            SharesPrefix = true,
            Lock = ("session:", ""),
            CookieName = "laravel-session",
            Cookie = CookieForm.Encrypted(
                start: """{"iv":""",
                "On a web server, 'php artisan tinker' prints the id for Str::afterLast(Crypt::decryptString(urldecode('COOKIE')), '|'). "
                    + "Ask again with that id."
            ),
            DeletedBy = "session()->invalidate()",
            Reuse = IdReuse.ForGuests,
            HasConnectionPerPage = true,
            Renewal = RenewalStyle.Save,
            Format = new(Serializer.Php)
            {
                Logins = [new("login_web_*") { EndsInHash = true }, new("login_*") { GuardIn = GuardOfLaravel }],
                UsualGuard = "web",
            },
        },
        new("mediawiki", "MediaWiki")
        {
            Keys = [AfterName("my_wiki", ":MWSession:")],
            Id = s_smallLetters,
            UnmistakableId = s_smallLetters,
            AfterOwnPrefix = ":MWSession:",
            CookieName = "my_wiki_session",
            Cookie = CookieForm.NamedAfterSite,
            DeletedBy = "Special:UserLogout",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            MayDropCookie = true,
            Format = new(Serializer.MediaWiki, Serializer.Php) { Sections = ["data", "metadata"], Logins = [new("userId")] },
        },
        new("rails", "Rails")
        {
            Keys = [AfterName("", "_session_id:2::")],
            Id = Sha256,
            UnmistakableId = Sha256,
            AfterOwnPrefix = ":_session_id:2::",
            OtherPrefixes = ["_session_id:"],
            CookieName = "_session_id",
            Cookie = CookieForm.Hashed,
            DeletedBy = "reset_session or Devise's sign_out without an argument",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.Save,
            MayDropCookie = true,
            Format = new(Serializer.RailsCache) { Logins = s_loginsOfDevise, UsualGuard = "user" },
        },
        new("spring", "Spring Session")
        {
            Keys = [Exactly("spring:session:sessions:")],
            Id = IdForm.Guid,
            UnmistakableId = IdForm.Guid,
            Marks = ValueMarks.Spring,
            MarksEverySession = true,
            Shape = ValueShape.Hash,
            AfterOwnPrefix = ":sessions:",
            TimerKey = AfterName("spring:session", ":sessions:expires:"),
            CookieName = "SESSION",
            Cookie = CookieForm.Base64,
            DeletedBy = "invalidate()",
            Reuse = IdReuse.Never,
            NeedsForFinalLogouts = "with the default repository, because the indexed one deletes no session",
            Renewal = RenewalStyle.SaveAndExpireAt,
            Format = new(Serializer.Java, Serializer.Json)
            {
                FieldPrefix = "sessionAttr:",
                Logins =
                [
                    new("SPRING_SECURITY_CONTEXT", "authentication.principal.username", "authentication.principal"),
                    new("SPRING_SECURITY_CONTEXT", "authentication.authorities.*.*.source.principal.username")
                    {
                        IsOfRealUser = true,
                    },
                ],
            },
        },
        new("symfony", "Symfony")
        {
            Keys = [Exactly("sf_s")],
            Id = s_idOfPhp,
            Marks = ValueMarks.Symfony,
            CookieName = "PHPSESSID",
            Cookie = CookieForm.Plain,
            DeletedBy = "invalidate()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.Save,
            MayDropCookie = true,
            Format = new(Serializer.Php)
            {
                Sections = ["_sf2_attributes"],
                UsualGuard = "main",
                Logins =
                [
                    new("_security_main", "*.0.id"),
                    new("_security_*", "*.0.id") { GuardIn = name => Between(name, "_security_", "") },
                ],
            },
        },
        new("magento", "Magento")
        {
            Keys = [Exactly("sess_")],
            Id = s_idOfPhp,
            Marks = ValueMarks.Magento,
            MarksEverySession = true,
            Shape = ValueShape.Hash,
            CookieName = "PHPSESSID",
            Cookie = CookieForm.Plain,
            DeletedBy = "its logout",
            Reuse = IdReuse.Always,
            HasConnectionPerPage = true,
            Renewal = RenewalStyle.Save,
            Format = new(Serializer.Magento) { Field = "data", Logins = [new("customer*.customer_id")] },
        },
        new("moodle", "Moodle")
        {
            Keys = [Exactly("session_")],
            Id = s_idOfPhp,
            Marks = ValueMarks.Moodle,
            MarksEverySession = true,
            Shape = ValueShape.Hash | ValueShape.Text,
            Lock = ("", ".lock"),
            CookieName = "MoodleSession",
            Cookie = CookieForm.Plain,
            DeletedBy = "its logout",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.Expire,
            Format = new(Serializer.Moodle) { Field = "sessdata", Logins = [new("USER")] },
        },
        new("php", "PHP")
        {
            Keys = [Exactly("PHPREDIS_SESSION:")],
            Id = s_idOfPhp,
            UnmistakableId = s_idOfPhp,
            LendsKeys = true,
            Marks = ValueMarks.Php,
            Lock = ("", "_LOCK"),
            CookieName = "PHPSESSID",
            Cookie = CookieForm.Plain,
            DeletedBy = "session_destroy()",
            Reuse = IdReuse.Always,
            HasConnectionPerPage = true,
            Renewal = RenewalStyle.Expire,
            MayDropCookie = true,
            Format = new(Serializer.Php),
        },
        new("flask", "Flask-Session")
        {
            Keys = [Exactly("session:")],
            Id = s_idOfPython,
            Marks = ValueMarks.Flask,
            CookieName = "session",
            Cookie = CookieForm.Signed,
            DeletedBy = "session.clear() without a flash message",
            Reuse = IdReuse.Never,
            NeedsForFinalLogouts = "if the logout empties the session, which Flask-Login's logout_user() alone does not",
            Renewal = RenewalStyle.Save,
            Format = new(Serializer.Pickle, Serializer.MessagePack, Serializer.Json) { Logins = [new("_user_id")] },
        },
        new("rack", "Rack")
        {
            Keys = [Exactly("2::"), Exactly("rack:session:2::")],
            Id = Sha256,
            UnmistakableId = Sha256,
            Marks = ValueMarks.Rack,
            AfterOwnPrefix = ":2::",
            CookieName = "rack.session",
            Cookie = CookieForm.Hashed,
            DeletedBy = "session.destroy or Rails's reset_session",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.Save,
            MayDropCookie = true,
            Format = new(Serializer.Marshal, Serializer.Json)
            {
                Logins = [new("warden.user.default.key"), .. s_loginsOfDevise],
                UsualGuard = "user",
            },
        },
        new("scs", "scs for Go")
        {
            Keys = [Exactly("scs:session:")],
            Id = new(Base64Url, 43),
            UnmistakableId = new(Base64Url, 43),
            Marks = ValueMarks.Scs,
            CookieName = "session",
            Cookie = CookieForm.Plain,
            DeletedBy = "Destroy() or RenewToken()",
            Reuse = IdReuse.Never,
            Renewal = RenewalStyle.None,
            Format = new(Serializer.Gob),
        },
        new("gorilla", "gorilla/sessions")
        {
            Keys = [Exactly("session_")],
            Id = Base32,
            UnmistakableId = Base32,
            Marks = ValueMarks.Gorilla,
            CookieName = "session",
            Cookie = CookieForm.SecureCookie,
            DeletedBy = "a negative MaxAge",
            Reuse = IdReuse.Always,
            NeedsForFinalLogouts =
                "with sessions.final_logout_prefixes, and only if the application clears the ID of each new session",
            Renewal = RenewalStyle.None,
            Format = new(Serializer.Gob, Serializer.Json),
        },
        new("gitea", "Gitea and Forgejo")
        {
            Keys = [Exactly("")],
            Id = new(Hex, 16),
            Marks = ValueMarks.Gitea,
            SharesPrefix = true,
            CookieName = "i_like_gitea",
            Cookie = CookieForm.Plain,
            DeletedBy = "its logout",
            Reuse = IdReuse.ForGuests,
            Renewal = RenewalStyle.Save,
            Format = new(Serializer.Gob) { Logins = [new("uid")] },
        },
    ];

    /// <summary>Those that an operator can name.</summary>
    public static IReadOnlyList<Framework> All => s_rows;

    /// <summary>All that the <see cref="SessionRecognizer"/> can tell without a name.</summary>
    public static IReadOnlyList<Framework> Recognized =>
        field ??= [FrameworkVariants.SymfonyOnPhp, .. s_rows, FrameworkVariants.OldFlask, FrameworkVariants.Package];

    private static string? Between(string name, string start, string end) =>
        name.Length > start.Length + end.Length
        && name.StartsWith(start, StringComparison.Ordinal)
        && name.EndsWith(end, StringComparison.Ordinal)
            ? name[start.Length..^end.Length]
            : null;

    /// <summary>The attribute's name ends in the SHA-1 of the guard's class.</summary>
    private static string? GuardOfLaravel(string name) =>
        Between(name, "login_", "") is { Length: > 41 } rest
        && rest[^41] == '_'
        && !rest.AsSpan(^40).ContainsAnyExcept(HexLetters)
            ? rest[..^41]
            : null;
}
