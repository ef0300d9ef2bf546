using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Holdfast.Storage.Systems;

/// <summary>Access control lists that keep other accounts out. The system and administrators count as root does on Unix.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsAcl
{
    private static readonly SecurityIdentifier s_user = ReadUser();

    private static readonly SecurityIdentifier[] s_trusted =
    [
        s_user,
        new(WellKnownSidType.LocalSystemSid, null),
        new(WellKnownSidType.BuiltinAdministratorsSid, null),
    ];

    private static readonly SecurityIdentifier[] s_everybody =
    [
        new(WellKnownSidType.WorldSid, null),
        new(WellKnownSidType.AuthenticatedUserSid, null),
        new(WellKnownSidType.BuiltinUsersSid, null),
    ];

    public static FileSecurity ForFile() => Close(new FileSecurity(), InheritanceFlags.None);

    /// <summary>New files in the folder inherit the list, also those of RocksDB.</summary>
    public static DirectorySecurity ForFolder() =>
        Close(new DirectorySecurity(), InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit);

    public static void Apply(string path)
    {
        if (Directory.Exists(path))
        {
            new DirectoryInfo(path).SetAccessControl(ForFolder());
        }
        else
        {
            new FileInfo(path).SetAccessControl(ForFile());
        }
    }

    public static bool AllowsOthers(string path) => Grants(path).Any(rule => !s_trusted.Contains(rule.IdentityReference));

    public static bool LetsAllRead(string path) =>
        Grants(path)
            .Any(rule =>
                s_everybody.Contains(rule.IdentityReference) && rule.FileSystemRights.HasFlag(FileSystemRights.ReadData)
            );

    private static IEnumerable<FileSystemAccessRule> Grants(string path)
    {
        FileSystemSecurity list = Directory.Exists(path)
            ? new DirectorySecurity(path, AccessControlSections.Access)
            : new FileSecurity(path, AccessControlSections.Access);
        return list.GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
            .Cast<FileSystemAccessRule>()
            .Where(rule => rule.AccessControlType == AccessControlType.Allow);
    }

    private static T Close<T>(T list, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        list.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (SecurityIdentifier account in s_trusted)
        {
            list.AddAccessRule(
                new(account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow)
            );
        }

        return list;
    }

    private static SecurityIdentifier ReadUser()
    {
        using WindowsIdentity identity = WindowsIdentity.GetCurrent();
        return identity.User!;
    }
}
