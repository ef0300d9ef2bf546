using System.Text;
using Holdfast.Access;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Access;

/// <summary>Callers that have kept the password of their ACL user.</summary>
public sealed class CallerPasswordTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("shop", "own", "shop")]
    [InlineData(null, "own", "shop")]
    [InlineData("default", "own", "shop")]
    [InlineData("blog", "shared", "blog")]
    [InlineData("wiki", "shared", "wiki")]
    [InlineData("default", "shared", null)]
    [InlineData("cron", "main", "cron")]
    [InlineData(null, "main", "default")]
    [InlineData("shop", "guess", null)]
    public void The_name_decides_between_those_who_share_a_password(string? user, string password, string? caller)
    {
        var access = Create("main", Line("shop", "own"), Line("blog", "shared"), Line("wiki", "shared"), Line("cron", "main"));

        var credential = access.LogIn(Encoding.UTF8.GetBytes(password), null, new(null, user), out _);

        Assert.Equal(caller, access.Find(credential, null)?.Name);
    }

    [Fact]
    public void A_caller_cannot_guess_the_main_password_faster()
    {
        var access = Create("main", Line("shop", "own"));

        access.LogIn("own"u8, null, default, out _);
        access.LogIn("guess"u8, null, default, out _);
        access.LogIn("main"u8, null, default, out var main);
        access.LogIn("own"u8, null, default, out var own);

        Assert.Equal((Guesses.Step, TimeSpan.Zero), (main, own));
    }

    [Fact]
    public void Guesses_are_slow_and_the_right_password_waits_behind_them()
    {
        var access = Create(null, Line("shop", "own"));

        Assert.Null(access.LogIn("guess"u8, null, default, out var wrong));
        Assert.NotNull(access.LogIn("own"u8, null, default, out var right));

        Assert.Equal((Guesses.Step, Guesses.Step), (wrong, right));
    }

    [Fact]
    public void A_password_in_place_of_its_hash_is_refused_and_not_repeated()
    {
        var error = Assert.Throws<IOException>(() => Create(null, "shop password:MARKER read *")).Message;

        Assert.Contains("--ask-password", error, StringComparison.Ordinal);
        Assert.DoesNotContain("MARKER", error, StringComparison.Ordinal);
    }

    private static string Line(string name, string password) =>
        AccessList.Format(name, Encoding.UTF8.GetBytes(password), "read", [], isPassword: true);

    private AccessControl Create(string? password, params string[] lines) =>
        AccessControl.Create(new(_folder.Write("access", string.Join('\n', lines)), password, false), new FakeTimeProvider())!;
}
