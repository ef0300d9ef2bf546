using Holdfast.Watching;
using Holdfast.Watching.History;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Watching;

public sealed class ApplicationsTests
{
    private const string WebServer = "10.0.0.1";

    private readonly SimulatedStorage _storage = new();
    private readonly KeyHistory _history;
    private Applications _applications;

    public ApplicationsTests()
    {
        _history = new(_storage, TimeSpan.FromHours(1), TimeProvider.System, NullLogger.Instance);
        _applications = new(_history, _storage);
        _applications.NoteServed(WebServer);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_address_that_used_to_log_in_is_locked_out_until_it_is_served(bool restarts)
    {
        await _applications.TendAsync(default);
        _applications = restarts ? new(_history, _storage) : _applications;
        _applications.NoteServed("10.0.0.2");
        await _applications.TendAsync(default);

        await RefuseAsync(WebServer);
        Assert.Equal([WebServer], _applications.ListLockedOut());

        _applications.NoteServed(WebServer);
        Assert.Empty(_applications.ListLockedOut());
    }

    [Fact]
    public async Task A_stranger_is_no_application_even_at_the_address_of_one_that_works()
    {
        await RefuseAsync("10.0.0.66");
        await RefuseAsync(WebServer, meanwhile: () => _applications.NoteServed(WebServer));

        Assert.Empty(_applications.ListLockedOut());
    }

    [Fact]
    public void A_stranger_who_guesses_is_no_application_even_at_the_address_of_an_idle_one()
    {
        for (byte guess = 0; guess < 50; guess++)
        {
            _storage.NowMs += 2_000;
            _applications.NoteRefused(WebServer, [guess]);

            Assert.Empty(_applications.ListLockedOut());
        }
    }

    [Fact]
    public async Task An_address_is_forgotten_after_a_day()
    {
        await _applications.TendAsync(default);
        _storage.NowMs += 25 * TimeSpan.MillisecondsPerHour;
        await _applications.TendAsync(default);
        await _history.TryWriteQueuedAsync(default);

        await RefuseAsync(WebServer);

        Assert.Empty(_applications.ListLockedOut());
    }

    private async Task RefuseAsync(string address, Action? meanwhile = null)
    {
        for (var attempt = 0; attempt < 10; attempt++)
        {
            _storage.NowMs += 2_000;
            meanwhile?.Invoke();
            _applications.NoteRefused(address, "old password"u8);
            _applications.NoteRefused(address); // the command behind it
            await _applications.TendAsync(default);
        }
    }
}
