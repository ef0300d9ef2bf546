using System.Reflection;

namespace Holdfast;

public static class ReleaseInfo
{
    /// <summary>The oldest release that can share a storage with this one, or serve behind its proxy.</summary>
    public static Version OldestPeer { get; } = new(0, 7);

    /// <summary>The version without the commit, which only the program's own assembly names.</summary>
    public static string Version { get; } =
        typeof(ReleaseInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[
            0
        ];

    /// <summary>Whether an instance of this version is older than <see cref="OldestPeer"/>.</summary>
    public static bool IsTooOld(string version) =>
        System.Version.TryParse(version.Split('+', '-')[0], out var number) && number < OldestPeer;
}
