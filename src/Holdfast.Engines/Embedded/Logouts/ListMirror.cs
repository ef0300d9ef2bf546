namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>Keeps a copy of the <see cref="LogoutList"/> beside the backups, for the day on which the data folder is lost.</summary>
/// <remarks>That disk may hang, so no commit waits for the copy.</remarks>
internal sealed class ListMirror(LogoutList list, string folder, ILogger logger)
{
    private long _copiedEnd;
    private bool _isFailing;

    /// <summary>The name begins with a dot, so that a script that looks for the newest backup does not find it.</summary>
    public static string FolderIn(string backups, string markOfStore) => Path.Combine(backups, $".logouts{markOfStore}");

    public static string[] FindAll(string backups) =>
        Directory.Exists(backups) ? Directory.GetDirectories(backups, ".logouts-*") : [];

    /// <summary>Blocks while it copies the new records.</summary>
    public void Update()
    {
        long end = list.End;
        if (end == _copiedEnd)
        {
            return;
        }

        try
        {
            list.Files.CopyTo(folder);
            (_copiedEnd, _isFailing) = (end, false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            if (!_isFailing)
            {
                EmbeddedLog.LogoutsNotListed(logger, folder, failure.Message);
            }

            _isFailing = true;
        }
    }
}
