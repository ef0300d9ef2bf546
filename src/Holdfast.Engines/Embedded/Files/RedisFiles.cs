namespace Holdfast.Engines.Embedded.Files;

/// <summary>Recognises the files of Redis in a data folder. Holdfast never changes them.</summary>
internal static class RedisFiles
{
    public const string Remedy = """
        Holdfast cannot read these files, and an empty folder would log everybody out. Move the sessions instead:
          1. Start Redis on this folder again, and read what 'holdfast move check redis://HOST:6379' prints.
          2. Start Holdfast beside it on a new folder or volume, with HOLDFAST__MOVE__FROM=redis://HOST:6379.
             If Redis has a password, also set HOLDFAST__MOVE__PASSWORD.
          3. Point the application at Holdfast, and run 'holdfast move finish --wait 1h'. Afterwards you cannot switch back.
          4. Remove Redis and those variables.
        For Compose, the override ops/compose.move.yaml has these steps. The image has it in /usr/share/holdfast.
        If you need none of these sessions, give Holdfast a new folder or volume.
        """;

    public static bool IsData(string entry) =>
        Path.GetExtension(entry) is ".rdb" or ".aof" || Path.GetFileName(entry) == "appendonlydir";
}
