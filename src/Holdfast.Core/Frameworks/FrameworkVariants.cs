using Holdfast.Frameworks.Serializers;
using static Holdfast.Frameworks.IdForm;
using static Holdfast.Frameworks.KeyForm;

namespace Holdfast.Frameworks;

/// <summary>Ways of running a framework in which it behaves otherwise than its row in the <see cref="FrameworkTable"/> says.</summary>
/// <remarks>Their keys or values show which way it is, so an operator never names them.</remarks>
public static class FrameworkVariants
{
    private static readonly Framework s_symfony = RowOf("symfony");

    /// <summary>Under other keys than its own, Symfony may share the session of a plain PHP application, which uses an id again.</summary>
    public static Framework SymfonyOnPhp { get; } =
        new("symfony", "Symfony")
        {
            Keys = RowOf("php").Keys,
            Id = RowOf("php").Id,
            Marks = static (name, in value) => ValueMarks.Symfony(name, value) && !s_symfony.HasDefaultKey(name),
            CookieName = "PHPSESSID",
            Cookie = CookieForm.Plain,
            DeletedBy = "invalidate()",
            Reuse = IdReuse.Always,
            HasConnectionPerPage = true,
            Renewal = RenewalStyle.Save,
            MayDropCookie = true,
            Format = s_symfony.Format,
        };

    /// <summary>Before version 0.7, Flask-Session wrote pickles or took GUIDs as ids, and saved the next session under the id of the ended one.</summary>
    public static Framework OldFlask { get; } =
        new("flask", "Flask-Session before 0.7")
        {
            Keys = [Exactly("session:")],
            Id = RowOf("flask").Id,
            Marks = ValueMarks.OldFlask,
            CookieName = "session",
            Cookie = CookieForm.Signed,
            DeletedBy = "session.clear()",
            Reuse = IdReuse.Always,
            NeedsForFinalLogouts = "from Flask-Session 0.7 on, which draws a new id after a logout",
            Renewal = RenewalStyle.Save,
            Format = new(Serializer.Pickle, Serializer.Json) { Logins = [new("_user_id")] },
        };

    /// <summary>The package keeps all logins of a user in one hash, and its own scripts make a logout final.</summary>
    public static Framework Package { get; } =
        new("aspnetcore", "Holdfast.AspNetCore")
        {
            Keys = [Exactly(LoginKeys.Prefix)],
            Id = new(Hex, 40),
            UnmistakableId = new(Hex, 40),
            Shape = ValueShape.Hash,
            CookieName = ".AspNetCore.Cookies",
            Cookie = CookieForm.Plain,
            DeletedBy = "SignOutAsync()",
            Reuse = IdReuse.Always,
            Renewal = RenewalStyle.None,
            MayDropCookie = true,
            Format = new(),
        };

    private static Framework RowOf(string name) => FrameworkTable.All.First(row => row.Name == name);
}
