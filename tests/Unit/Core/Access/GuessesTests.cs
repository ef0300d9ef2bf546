using System.Net;
using Holdfast.Access;
using Xunit;

namespace Holdfast.Tests.Access;

public sealed class GuessesTests
{
    private static readonly IPAddress s_site = IPAddress.Parse("192.0.2.1");
    private static readonly IPAddress s_stranger = IPAddress.Parse("192.0.2.2");
    private static readonly TimeSpan s_start = TimeSpan.Zero;

    private readonly Guesses _guesses = new();

    [Fact]
    public void Wrong_passwords_of_one_address_queue_up_to_a_second()
    {
        var waits = Enumerable.Range(0, 12).Select(_ => _guesses.Note(s_stranger, isRight: false, s_start).TotalMilliseconds);

        Assert.Equal([100, 200, 300, 400, 500, 600, 700, 800, 900, 1000, 1000, 1000], waits);
        Assert.Equal(TimeSpan.Zero, _guesses.Note(s_site, isRight: true, s_start));
        Assert.Equal(Guesses.Step, _guesses.Note(s_stranger, isRight: false, Guesses.LongestWait));
    }

    [Fact]
    public void A_guesser_that_does_not_wait_cannot_tell_the_right_password()
    {
        Flood(s_stranger);

        Assert.Equal(Guesses.LongestWait, _guesses.Note(s_stranger, isRight: true, s_start));
        Assert.Equal(Guesses.LongestWait, _guesses.Note(s_stranger, isRight: false, s_start));
    }

    [Theory]
    [InlineData("192.0.2.1")]
    [InlineData(null)]
    public void A_site_that_shares_its_address_with_a_guesser_waits_only_for_its_first_login(string? text)
    {
        var shared = text is null ? null : IPAddress.Parse(text);
        Flood(shared);
        var loggedIn = _guesses.Note(shared, isRight: true, s_start);
        Flood(shared, loggedIn);

        Assert.Equal(TimeSpan.Zero, _guesses.Note(shared, isRight: true, loggedIn));
        Assert.Equal(Guesses.Step, _guesses.Note(shared, isRight: false, loggedIn));
    }

    [Theory]
    [InlineData("2001:db8::1", "2001:db8::2:3", true)]
    [InlineData("2001:db8::1", "2001:db8:0:1::1", false)]
    [InlineData("192.0.2.2", "::ffff:192.0.2.2", true)]
    [InlineData("::ffff:192.0.2.2", "::ffff:192.0.2.3", false)]
    public void The_addresses_of_one_machine_share_a_queue(string one, string other, bool isShared)
    {
        Flood(IPAddress.Parse(one));

        Assert.Equal(
            isShared ? Guesses.LongestWait : Guesses.Step,
            _guesses.Note(IPAddress.Parse(other), isRight: false, s_start)
        );
    }

    [Fact]
    public void Addresses_beyond_the_limit_share_one_queue_until_the_table_has_room()
    {
        _guesses.Note(s_site, isRight: true, s_start);
        for (var index = 1; index <= 2 * Guesses.MaxAddresses; index++)
        {
            _guesses.Note(new IPAddress(index), isRight: false, s_start);
        }

        Assert.Equal(Guesses.LongestWait, _guesses.Note(s_stranger, isRight: false, s_start));
        Assert.Equal(TimeSpan.Zero, _guesses.Note(s_site, isRight: true, s_start));

        Flood(s_stranger, Guesses.LongestWait);
        Assert.Equal(Guesses.Step, _guesses.Note(IPAddress.Parse("192.0.2.3"), isRight: false, Guesses.LongestWait));
    }

    private void Flood(IPAddress? address, TimeSpan now = default)
    {
        for (var guess = 0; guess < 100; guess++)
        {
            _guesses.Note(address, isRight: false, now);
        }
    }
}
