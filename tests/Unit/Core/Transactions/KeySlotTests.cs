using System.Reflection;
using Holdfast.Storage;
using Holdfast.Transactions;
using Xunit;

namespace Holdfast.Tests.Transactions;

public sealed class KeySlotTests
{
    /// <summary>A member that kept its value would carry one user's state into the request of another.</summary>
    [Fact]
    public void A_reset_assigns_each_member()
    {
        string[] exempt = ["_holdsValue", "<IsPinned>k__BackingField", "<Alone>k__BackingField"]; // the first two are asserted
        var assigned = NamesInReset(File.ReadAllText(RepositoryRoot.Combine("src/Holdfast.Core/Transactions/KeySlot.cs")));
        var members =
            from field in typeof(KeySlot).GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            where !exempt.Contains(field.Name)
            select field.Name.Split('<', '>') is [_, var property, _] ? property : field.Name;

        Assert.Equal(members.Order(), assigned.Order());

        static IEnumerable<string> NamesInReset(string source) =>
            from line in source.Split("public void Reset")[1].Split("\n    }")[0].Split('\n')
            where line.Contains(") = (", StringComparison.Ordinal)
            from name in line.Split(") = (")[0].Trim(' ', '(').Split(", ")
            select name;
    }

    [Fact]
    public void The_first_slot_is_used_again_unless_it_is_pinned()
    {
        var (one, other) = (new SessionKey("one"u8.ToArray()), new SessionKey("other"u8.ToArray()));
        KeySlots slots = default;
        var first = slots.Add(one);
        first.Plan(ChangeKind.Delete, value: null, expiresAtMs: 0);
        slots.Clear();

        Assert.True(first.Key.Utf8.IsEmpty);
        Assert.Same(first, slots.Add(other));
        Assert.Equal((other, ChangeKind.Check), (first.Key, first.Change));
        first.Pin();
        slots.Clear();
        Assert.NotSame(first, slots.Add(one));
        Assert.Equal(other, first.Key);
    }
}
