namespace Holdfast.Embedded.Files;

/// <summary>The refusal to open a store that has lost something.</summary>
internal static class StoreDamage
{
    public static StoreOpenException Of(string path, string damage, Exception? cause = null) =>
        new(
            $"{path}: the database is damaged or incomplete and was not opened: {damage}. "
                + "Nothing was dropped. Put back what is missing, or restore a backup into an empty folder.",
            cause
        );
}
