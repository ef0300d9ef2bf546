namespace Holdfast.Engines.Embedded.Files;

/// <summary>The refusal to open a store that has lost something.</summary>
internal static class StoreDamage
{
    public const string Remedy =
        "Run 'holdfast repair' with the same --config or --data: it shows the damage, and can save the rest.";

    public static StoreOpenException Of(string path, string damage, Exception? cause = null) =>
        new(
            $"{path}: the database is damaged or incomplete and was not opened: {damage}. "
                + $"Nothing was dropped. Put back what is missing, if you can. {Remedy}",
            cause
        );
}
