using System.Globalization;
using System.Text;
using Holdfast.Sessions;

namespace Holdfast.Health;

/// <summary>
/// Keys of entries that the service itself writes. They start with NUL. Clients cannot read or change these entries, because requests with
/// a NUL in the key are refused.
/// </summary>
/// <param name="process">Unique for each process, so that instances on the same cluster do not share entries.</param>
internal sealed class InternalKeys(string process)
{
    public SessionKey Canary(string coordinator, long generation = 0) =>
        Create(string.Create(CultureInfo.InvariantCulture, $"canary/{process}/{coordinator}/{generation}"));

    public SessionKey Sentinel(long number) =>
        Create(string.Create(CultureInfo.InvariantCulture, $"sentinel/{process}/{number}"));

    /// <summary>The host of a data centre that was cleared to stop. All instances share this entry.</summary>
    public static SessionKey HostStop(string dataCenter) => Create($"stop/{dataCenter}");

    /// <summary>The time of the last backup of the embedded store.</summary>
    public static SessionKey LastBackup => Create("backup");

    /// <summary>The rows of all instances.</summary>
    public static SessionKey Instances => Create("instances");

    /// <summary>A random id, by which a proxy tells one storage from another.</summary>
    public static SessionKey StorageId => Create("storage");

    /// <summary>Never written. An instance reads it to find out whether it can read.</summary>
    public static SessionKey Probe => Create("probe");

    /// <summary>The same during a move. It is a key as clients have them, so that its read goes where theirs go.</summary>
    public static SessionKey ProbeOfMove => new("holdfast:probe"u8.ToArray());

    private static SessionKey Create(string name) => new(Encoding.UTF8.GetBytes($"\0holdfast-{name}"));
}
