using System.Security.Claims;
using Holdfast.Acceptance.Programs;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>Searches for a copy of a cookie that outlives its owner's action. docs/internals/design/logins.md has the rules.</summary>
/// <remarks>The owner's action has three steps: its page reads the login, it writes, and her browser uses the response. A thief moves before each.</remarks>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class CopiedCookieTests
{
    private enum Deed
    {
        Renew,
        EndOthers,
        NewPassword,
        Both,
    }

    private enum Move
    {
        Nothing,
        Wait,
        UseNewest,
        Renew,
        EndOthers,
        NewClaims,
        EndOthersAndUse,
        NewClaimsAndUse,

        /// <summary>These pages end only after the owner has seen a page.</summary>
        SlowRenewal,
        SlowNewClaims,
    }

    [Fact]
    public async Task When_the_owner_next_sees_herself_logged_in_no_copy_works()
    {
        await using var store = KillableHoldfast.OnEmbeddedStore();
        await store.StartAsync();
        await using Site site = new();
        await site.StartAsync(services => services.AddHoldfastLogins(store.Address.Authority));
        var moves = Enum.GetValues<Move>();
        (Deed Deed, Move[] Moves)[] games =
        [
            .. from deed in (Deed[])[Deed.EndOthers, Deed.NewPassword, Deed.Both]
            from first in moves
            from second in moves
            from third in moves
            select (deed, new[] { first, second, third }),
        ];
        new Random(TestRun.Seed).Shuffle(games);

        foreach (var (number, (deed, three)) in games.Take(TestRun.Count(150, games.Length, games.Length)).Index())
        {
            await new Game(site, $"user-{number}").PlayAsync(deed, three);
        }
    }

    private sealed class Game(Site site, string user)
    {
        private readonly List<string?> _copies = [];
        private readonly List<Func<Task<(string User, string? Cookie)>>> _slowPages = [];
        private int _stamps;

        public async Task PlayAsync(Deed deed, Move[] moves)
        {
            var name = $"{deed} against {string.Join(", ", moves)}";
            var own = await site.LogInAsync(user);
            _copies.Add(own);

            await MoveAsync(moves[0]);
            var finish = await site.BeginSlowPageAsync(own, PageOf(deed));
            await MoveAsync(moves[1]);
            own = (await finish()).Cookie ?? own;
            await MoveAsync(moves[2]);
            if (await site.WhoAsync(own) != user)
            {
                // Only a thief who has used a new cookie first may have logged her out.
                Assert.True(moves.Any(move => move is Move.UseNewest or Move.EndOthersAndUse or Move.NewClaimsAndUse), name);
                own = (await site.VisitAsync(own, context => context.SignInAsync(Site.User(user)))).Cookie;
            }

            foreach (var page in _slowPages)
            {
                Keep(await page());
            }

            Assert.True((await site.WhoAsync([.. _copies])).Split(' ').All(who => who == "nobody"), $"a copy works after {name}");
            Assert.True(await site.WhoAsync(own) == user, $"the owner is logged out after {name}");
        }

        private RequestDelegate PageOf(Deed deed) =>
            async context =>
            {
                if ((await context.AuthenticateAsync()).Properties is not { } properties)
                {
                    return;
                }

                if (deed is Deed.EndOthers or Deed.Both)
                {
                    await site.Logins.EndOthersAsync(context.User);
                }

                if (deed != Deed.EndOthers)
                {
                    var next =
                        deed == Deed.Renew
                            ? context.User
                            : Site.User(user, new Claim("stamp", $"{Interlocked.Increment(ref _stamps)}"));
                    await context.SignInAsync(next, properties);
                }
            };

        private async Task MoveAsync(Move move)
        {
            var newest = _copies[^1];
            if (move == Move.Wait)
            {
                site.Time.Advance(TimeSpan.FromSeconds(11));
            }
            else if (move is Move.SlowRenewal or Move.SlowNewClaims)
            {
                _slowPages.Add(
                    await site.BeginSlowPageAsync(_copies[0], PageOf(move == Move.SlowRenewal ? Deed.Renew : Deed.NewPassword))
                );
            }
            else if (move is Move.Renew or Move.EndOthers or Move.NewClaims)
            {
                // With the stolen cookie, so that the thief's new cookies stay unused.
                Keep(
                    await site.VisitAsync(
                        _copies[0],
                        PageOf(
                            move switch
                            {
                                Move.Renew => Deed.Renew,
                                Move.EndOthers => Deed.EndOthers,
                                _ => Deed.NewPassword,
                            }
                        )
                    )
                );
            }
            else if (move is Move.EndOthersAndUse or Move.NewClaimsAndUse)
            {
                Keep(await site.VisitAsync(newest, PageOf(move == Move.EndOthersAndUse ? Deed.EndOthers : Deed.NewPassword)));
                await site.VisitAsync(_copies[^1]);
            }
            else if (move == Move.UseNewest)
            {
                await site.VisitAsync(newest);
            }
        }

        private void Keep((string User, string? Cookie) response) =>
            _copies.AddRange(response.Cookie is null ? [] : [response.Cookie]);
    }
}
