using Holdfast.Engines.Embedded.Repair;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Repair;

/// <summary>Damage and its repair in the words of a test.</summary>
internal static class Repairs
{
    /// <summary>Also asserts that no file changes.</summary>
    public static List<Damage> Examine(this DataFolder folder)
    {
        var before = folder.Snapshot();
        using StoreRepair repair = new(folder.Data);
        var findings = repair.Examine(CancellationToken.None);
        Assert.Equal(before, folder.Snapshot());
        return findings;
    }

    /// <summary>Also asserts that there is damage before and none after, and that all old files are kept.</summary>
    public static List<Damage> Repair(this DataFolder folder)
    {
        var (before, findings) = (folder.Snapshot(), folder.Examine());
        Assert.NotEmpty(findings);
        using (StoreRepair repair = new(folder.Data))
        {
            repair.Examine(CancellationToken.None);
            repair.Apply(DateTimeOffset.UnixEpoch, CancellationToken.None);
        }

        Assert.Empty(before.Values.Except(folder.Snapshot().Values));
        Assert.Empty(folder.Examine());
        return findings;
    }

    public static List<Damage> RepairRefused(this DataFolder folder)
    {
        folder.AssertRefused(folder.Data, "'holdfast repair");
        return folder.Repair();
    }

    public static void Spoil(string file, Index at, int count = 1, bool withZeros = false)
    {
        var bytes = File.ReadAllBytes(file);
        foreach (ref var one in bytes.AsSpan(at)[..count])
        {
            one = withZeros ? default : (byte)~one;
        }

        File.WriteAllBytes(file, bytes);
    }

    /// <summary>The numbers of the keys below a count that do not have this value.</summary>
    public static async Task<List<int>> FindWrongAsync(this EmbeddedSessionStore store, int count, Func<int, string?> expected)
    {
        var values = await Task.WhenAll(Enumerable.Range(0, count).Select(number => store.Get($"{number}")));
        return [.. Enumerable.Range(0, count).Where(number => values[number] != expected(number))];
    }
}
