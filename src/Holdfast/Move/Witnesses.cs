using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>
/// Entries that say: read the state of the move before you serve. A move out writes them before its switch. Cassandra spreads the entries over
/// different hosts, so one dead host rarely hides all witnesses.
/// </summary>
internal static class Witnesses
{
    private static readonly SessionKey[] s_keys =
    [
        .. Enumerable.Range(0, 8).Select(number => RecordFamilies.MoveOutWitness.KeyOf($"{number}")),
    ];

    public static Change[] Puts => Array.ConvertAll(s_keys, key => Marks.Put(key));

    /// <summary>The first answer decides.</summary>
    /// <exception cref="StoreFailedException">There is none.</exception>
    public static async Task<bool> ExistAsync(IEntryStore store, CancellationToken cancellationToken)
    {
        var asked = store.Traits.IsPartitioned ? s_keys : s_keys[..1];
        WriteResult result = default;
        await foreach (
            var read in Task.WhenEach(asked.Select(key => store.CheckAsync(Marks.Absent(key), cancellationToken).AsTask()))
        )
        {
            if ((result = await read).Status is StoreStatus.Ok or StoreStatus.Exists || result.IsDamaged)
            {
                return result.Status == StoreStatus.Exists;
            }
        }

        throw StoreFailedException.Of(result);
    }
}
