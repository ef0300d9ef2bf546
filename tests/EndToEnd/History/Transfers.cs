using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>Accounts between which transactions and scripts move money. Every way to read all of them finds the same sum.</summary>
internal sealed class Transfers : IWorkload
{
    private const int Balance = 1_000_000;

    private static readonly string[] s_accounts = ["account0", "account1", "account2", "account3", "account4"];

    /// <summary>A line end is the only white space that a command here may have inside an argument.</summary>
    private static readonly string s_sumScript =
        $"return\n{string.Join('+', s_accounts.Select(account => $"redis.call('GET','{account}')"))}";

    public Task BeginAsync(HistoryClient client) =>
        client.AskAsync($"MSET {string.Join(' ', s_accounts.Select(account => $"{account} {Balance}"))}");

    public async Task StepAsync(HistoryClient client)
    {
        var random = client.Random;
        var (from, to, amount) = (random.GetItems(s_accounts, 1)[0], random.GetItems(s_accounts, 1)[0], random.Next(1, 100));
        switch (random.Next(5))
        {
            case 0:
                await client.TryAsync("MULTI", $"DECRBY {from} {amount}", $"INCRBY {to} {amount}", "EXEC");
                break;
            case 1:
                await client.TryAsync(
                    $"EVAL redis.call('DECRBY',KEYS[1],ARGV[1])redis.call('INCRBY',KEYS[2],ARGV[1]) 2 {from} {to} {amount}"
                );
                break;
            case 2:
                AssertSum(await client.TryAsync(["MULTI", .. s_accounts.Select(account => $"GET {account}"), "EXEC"]));
                break;
            case 3:
                AssertSum(await client.TryAsync($"EVAL {s_sumScript} 0"));
                break;
            default:
                await CheckAsync(client);
                break;
        }
    }

    public async Task CheckAsync(HistoryClient client) =>
        AssertSum(await client.AskAsync($"MGET {string.Join(' ', s_accounts)}"));

    private static void AssertSum(string[]? replies)
    {
        if (replies is [.., var last])
        {
            Assert.Equal(
                Balance * s_accounts.Length,
                last.Split("\r\n").Where(line => line[0] is not ('*' or '$')).Sum(HistoryClient.NumberIn)
            );
        }
    }
}
