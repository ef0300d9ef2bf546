using System.Text;
using Holdfast.Frameworks;
using Holdfast.Testing.Recordings;
using Xunit;

namespace Holdfast.Tests.Frameworks;

public sealed class FrameworkTableTests
{
    private const string Mixed = "k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa01234567";
    private const string Sha1 = "5c785c036466adea360111aa28563bfd556b5fba";
    private const string Uuid = "0b9c6f1e-5a3d-4c7b-9e21-7d4f8a6b3c10";

    public static TheoryData<string> Recorded => [.. Recording.Simulated.Select(recording => recording.Name)];

    [Theory]
    [MemberData(nameof(Recorded))]
    public void A_row_says_what_the_framework_has_sent(string name)
    {
        var (row, recording) = (
            FrameworkTable.All.Single(one => one.Name == name),
            Recording.Simulated.Single(one => one.Name == name)
        );
        var page = CommandsOf(Situation.User, "page");
        var key = page[0].Key.Replace("{old}", recording.NewId(new(1)), StringComparison.Ordinal);
        var renewal =
            Has(page, "PEXPIREAT") ? RenewalStyle.SaveAndExpireAt
            : Has(page, "SET", "SETEX") ? RenewalStyle.Save
            : Has(page, "EXPIRE") ? RenewalStyle.Expire
            : RenewalStyle.None;
        var (guestKeepsId, loginKeepsId) = (SavesOldId("page"), SavesOldId("login"));

        Assert.Same(row, FrameworkLookup.FindByDefaultKey(Encoding.UTF8.GetBytes(key)));
        Assert.Equal(row.Renewal, renewal);
        Assert.Equal(row.DeletedBy is not null, Has(CommandsOf(Situation.User, "logout"), "DEL", "UNLINK"));
        Assert.Equal(row.DeletesRejectedSessions, Has(CommandsOf(Situation.OtherSecret, "page"), "DEL"));
        Assert.Equal(row.Reuse is IdReuse.Always, loginKeepsId);
        Assert.Equal(row.Reuse is IdReuse.ForGuests, guestKeepsId && !loginKeepsId);
        Assert.True(row.MayDropCookie || StepOf(Situation.StoreFails, "page").Cookie is "kept" or "{old}");

        RecordedStep StepOf(Situation situation, string action) =>
            recording.Steps.Single(step => step.Situation == situation && step.Action == action);

        IReadOnlyList<RecordedCommand> CommandsOf(Situation situation, string action) => StepOf(situation, action).Commands;

        bool SavesOldId(string action) =>
            Has(CommandsOf(Situation.Missing, action).Where(command => command.Key == page[0].Key), "SET", "SETEX", "HMSET");

        static bool Has(IEnumerable<RecordedCommand> commands, params string[] names) =>
            commands.Any(one => names.Contains(one.Name));
    }

    [Theory]
    [InlineData("shop:3:django.contrib.sessions.cacheabcdefghijklmnopqrstuvwxyz012345", "django")]
    [InlineData(":1:django.contrib.sessions.cached_dbabcdefghijklmnopqrstuvwxyz012345", null)]
    [InlineData("shop-database-shop-cache-" + Mixed, "laravel")]
    [InlineData("shop_database_" + Mixed, "laravel")]
    [InlineData("laravel_database_laravel_cache_:" + Mixed, "laravel")]
    [InlineData("laravel_database_laravel_cache_:" + Sha1, null)]
    [InlineData("laravel_database_laravel_cache_:session:" + Mixed, null)]
    [InlineData("laravel_database_laravel_cache_:cart:" + Mixed, null)]
    [InlineData("PHPREDIS_SESSION:" + Sha1 + "_LOCK", null)]
    [InlineData("enwiki:MWSession:abcdefghijklmnopqrstuv0123456789", "mediawiki")]
    [InlineData("spring:session:sessions:expires:" + Uuid, null)]
    [InlineData("session:" + Mixed + "_-a", "flask")]
    [InlineData("sess:limiter", null)]
    [InlineData("product:0b9c6f1e-5a3d-1c7b-0e21-7d4f8a6b3c10", null)]
    [InlineData("0b9c6f1e-5a3d-1c7b-0e21-7d4f8a6b3c10", "aspnetcore")]
    public void Only_the_default_form_of_a_framework_is_recognized(string key, string? framework) =>
        Assert.Equal(framework, FrameworkLookup.FindByDefaultKey(Encoding.UTF8.GetBytes(key))?.Name);

    [Theory]
    [InlineData("spring:session:sessions:expires:" + Uuid, true)]
    [InlineData("spring:session:sessions:" + Uuid, false)]
    [InlineData("shop:sessions:expires:" + Uuid, true)]
    [InlineData("shop:spring:session:sessions:expires:" + Uuid, true)]
    [InlineData("expires:" + Uuid, false)]
    public void A_timer_is_found_under_any_prefix(string key, bool isTimer) =>
        Assert.Equal(isTimer, FrameworkLookup.IsTimer(Encoding.UTF8.GetBytes(key)));

    [Fact]
    public void A_framework_whose_logouts_cannot_always_be_final_says_what_they_need() =>
        Assert.All(FrameworkTable.Recognized.Where(row => !row.AllowsFinalLogouts && row != FrameworkVariants.Package), row =>
            Assert.NotNull(row.NeedsForFinalLogouts)
        );
}
