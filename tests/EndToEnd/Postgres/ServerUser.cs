namespace Holdfast.Acceptance.Postgres;

/// <summary>PostgreSQL and PgBouncer refuse to run as root. For root, they run as the user of Debian's package.</summary>
internal static class ServerUser
{
    private const string Name = "postgres";

    public static TemporaryFolder CreateFolder()
    {
        TemporaryFolder folder = new();
        Open(folder.Path);
        return folder;
    }

    /// <summary>Lets that user write to a folder.</summary>
    public static void Open(string folder) => File.SetUnixFileMode(folder, (UnixFileMode)0b111_111_111);

    public static ForeignProgram Start(string folder, string program, params string[] arguments) =>
        Environment.IsPrivilegedProcess
            ? ForeignProgram.Start(
                folder,
                "setpriv",
                ["--reuid", Name, "--regid", Name, "--init-groups", program, .. arguments],
                ("HOME", folder)
            )
            : ForeignProgram.Start(folder, program, arguments);
}
