using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Proxy.Relaying;
using Xunit;

namespace Holdfast.Tests.Proxy;

public sealed class RepeatRuleTests
{
    /// <param name="expected">For each command: r is repeated, D gets INDOUBT, L gets LOADING.</param>
    [Theory]
    [InlineData("GET a, SET b 1, SET c 1 EX 5, DEL d e, HSET f g h, EXPIRE i 5, GETEX j EX 5", "rrrrrrr")]
    [InlineData("INCR a, SET b 1 NX, SET c 1 GET, EXPIRE d 5 GT, EVAL x 0, LPUSH e 1, GETDEL f, NEWCOMMAND", "DDDDDDDD")]
    [InlineData("ZADD a 1 m, ZADD b NX 1 m, ZADD c INCR 1 m, ZINCRBY d 1 m, ZPOPMIN e, ZREMRANGEBYRANK f 0 0", "DDDDDD")]
    [InlineData("DEL a, DEL b, DEL c, ZUNIONSTORE a 1 b", "DDrD")]
    [InlineData("SET a 1, SET a 2, GET a", "rrr")]
    [InlineData("HSET a f 1, EXPIRE a 5", "rr")]
    [InlineData("GET a, EXPIRE a 5", "rr")]
    [InlineData("TTL a, EXPIRE a 5", "Lr")] // it would show the later renewal
    [InlineData("GET a, SET a 1", "Lr")]
    [InlineData("SET a 1, INCR a", "DD")] // the repeat would undo the counter
    [InlineData("SET a 1, INCR b", "rD")]
    [InlineData("SET a 1, EVAL x 0", "DD")] // a script can write any key
    [InlineData("MULTI, GET a, EXEC", "rrr")]
    [InlineData("MULTI, SET a 1, EXEC", "rrD")]
    [InlineData("GET a, SET b 1, MULTI, INCR c, EXEC", "rrrrD")]
    [InlineData("GET a, SET a 1, MULTI, INCR a, EXEC", "LDrrD")]
    [InlineData("MULTI, INCR a, EXEC, GET a, MULTI, INCR b, EXEC", "rrDrrrD")]
    [InlineData("GET a, MULTI, EVAL x 0, EXEC", "LrrD")]
    [InlineData("MULTI, INCR a, DISCARD", "rrr")]
    [InlineData("MULTI, AUTH token, INCR a", "rrD")] // the MULTI may have been refused
    public void A_command_in_doubt_is_repeated_only_if_that_cannot_be_wrong(string pipeline, string expected) =>
        Assert.Equal(expected, Judge(pipeline, repeatsWrites: true));

    [Fact]
    public void Without_a_fence_only_reads_are_repeated() =>
        Assert.Equal("rDD", Judge("GET a, SET b 1, DEL c", repeatsWrites: false));

    [Fact]
    public void The_manual_names_every_write_that_is_repeated()
    {
        var row = File.ReadLines(RepositoryRoot.Combine("docs/internals/design/receipts.md"))
            .Single(line => line.Contains("cancels the first attempt and retries", StringComparison.Ordinal));

        Assert.All(CommandTable.All.Where(command => command.Has(Traits.Idempotent)), command =>
            Assert.Contains($"`{command.Name}`", row, StringComparison.Ordinal)
        );
    }

    private static string Judge(string pipeline, bool repeatsWrites)
    {
        RelayedCommand[] requests =
        [
            .. pipeline
                .Split(", ")
                .Select(command => Arguments.Of(command.Split(' ')))
                .Select(arguments => new RelayedCommand(CommandTable.Find(arguments[0].Span), arguments) { IsInDoubt = true }),
        ];
        RepeatRule.Apply(requests, queued: null, repeatsWrites);
        return string.Concat(
            requests.Select(request =>
                request.Error is null ? 'r'
                : request.Error == ProxyErrors.InDoubt ? 'D'
                : 'L'
            )
        );
    }
}
