using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Storage.Contract;

/// <content>
/// What a client gets from a store that lacks something. Each method returns false if the store has it. Otherwise the method asserts that
/// a command is refused with the store's reason, and changes nothing.
/// </content>
public abstract partial class EntryStoreContract
{
    private string KeptName => Prefix + "kept";

    private string NewName => Prefix + "new";

    private Task<bool> RefusesConditionsAsync() => RefusesAsync(Need.Conditions, database: 0, ["INCR", KeptName]);

    private Task<bool> RefusesAllDatabasesAsync() => RefusesAsync(Need.AllDatabases, database: 0, ["FLUSHALL"]);

    private Task<bool> RefusesOtherDatabasesAsync() => RefusesAsync(Need.Key, database: 1, ["SELECT", "1"]);

    private async Task<bool> RefusesMultiKeyCommitsAsync()
    {
        if (Store.WhyUnsupported(default, Need.MultiKeyCommits) is not { } limitation)
        {
            return false;
        }

        var error = await AssertRefusedAsync(["MULTI"], ["SET", KeptName, "2"], ["SET", NewName, "2"], ["EXEC"]);
        Assert.StartsWith("-CROSSSLOT ", error, StringComparison.Ordinal);
        Assert.Contains(limitation.CauseFor("a change of several keys"), error, StringComparison.Ordinal);
        return true;
    }

    private async Task<bool> RefusesListingAsync()
    {
        if (Store.Capabilities.Listing is { CanList: true })
        {
            return false;
        }

        var reason = Store.WhyUnsupported(Key("a"), Need.WholeDatabase)?.Explain("SCAN") ?? "cannot list";
        Assert.Contains(reason, await AssertRefusedAsync(["SCAN", "0"]), StringComparison.Ordinal);
        return true;
    }

    private async Task<bool> RefusesLargeCollectionsAsync()
    {
        if (Store.Capabilities.PageOwners is not null)
        {
            return false;
        }

        string[] push = ["RPUSH", NewName, .. Enumerable.Repeat(new string('v', StoreClient.MaxValueBytes / 16), 17)];
        var reason = Store.WhyUnsupported(Key("new"), Need.Collections)?.Remedy ?? "keeps a collection in one entry";
        Assert.Contains(reason, await AssertRefusedAsync(push), StringComparison.Ordinal);
        return true;
    }

    private async Task<bool> RefusesAsync(Need need, int database, string[] command)
    {
        if (Store.WhyUnsupported(Key("a", database), need) is not { } limitation)
        {
            return false;
        }

        var asked = need == Need.Key ? "other databases" : command[0];
        Assert.Equal($"-ERR {limitation.Explain(asked)}\r\n", await AssertRefusedAsync(command));
        return true;
    }

    /// <summary>Returns the error of the last command.</summary>
    private async Task<string> AssertRefusedAsync(params string[][] commands)
    {
        Assert.Equal(StoreStatus.Ok, await Store.Commit(Put(Key("kept"), "1")));

        var reply = await StoreClient.AskAsync(Store, commands);

        Assert.StartsWith("-", reply, StringComparison.Ordinal);
        Assert.Equal(("1", null), (await Store.Text(Key("kept")), await Store.Text(Key("new"))));
        return reply;
    }
}
