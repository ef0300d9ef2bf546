namespace Holdfast.Redis.Commands;

/// <summary>Which arguments of a command are keys, as Redis describes it.</summary>
/// <param name="From">The index of the first key; 0 if there is none.</param>
/// <param name="To">The index of the last key; -1 for the last argument.</param>
internal readonly record struct Keys(int From, int To, int Step = 1)
{
    public static Keys None => new(0, 0, 0);

    public static Keys First => new(1, 1);

    public static Keys All => new(1, -1);

    /// <summary>The number of keys among so many strings.</summary>
    public int CountIn(int strings) => From == 0 ? 0 : (((To < 0 ? strings + To : To) - From) / Step) + 1;

    /// <summary>The index of a key among the strings.</summary>
    public int IndexOf(int key) => From + (key * Step);
}
