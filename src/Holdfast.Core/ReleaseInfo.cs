using System.Reflection;

namespace Holdfast;

public static class ReleaseInfo
{
    /// <summary>The version without the commit, which only the program's own assembly names.</summary>
    public static string Version { get; } =
        typeof(ReleaseInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[
            0
        ];
}
