using System.Security.Cryptography;
using System.Text;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines;

/// <summary>Creates and reads <c>listing.key_file</c>.</summary>
public static class ListingSecret
{
    public const string Setting = InstanceRow.SecretSetting;
    public const string PreviousSetting = InstanceRow.PreviousSecretSetting;

    private const int LeastBytes = 32;
    private const int MostBytes = 1024 * 1024;

    /// <summary>What a secret in the data folder means, for the start and the status.</summary>
    /// <param name="isReplaced">Whether <c>listing.key_file</c> names another one.</param>
    public static string DescribeOwn(string file, bool isReplaced) =>
        isReplaced
            ? $"The earlier secret for listing, {file}, still lies beside the data. "
                + $"Delete it when no key needs it, or at once if {Setting} is a copy of it."
            : $"The secret for listing is {file}, so whoever has this folder can read the sessions, as with Redis. "
                + $"Backups leave it out. To encrypt it, require a password, or set storage.secret_file.";

    /// <summary>Writes a new secret as text, so that it survives any store for secrets. It replaces no file.</summary>
    public static void Create(string path)
    {
        using var file = Platform.Current.OpenPrivateFile(path, new() { Mode = FileMode.CreateNew, Access = FileAccess.Write });
        file.Write(Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(2 * LeastBytes, lowercase: true)));
        Platform.Current.SyncFile(file);
    }

    /// <summary>Whether the file is missing or empty. Sessions need no listing, so a start goes on without it.</summary>
    /// <remarks>In place of a missing credential, a unit of systemd passes a line end.</remarks>
    public static bool IsLost(string path) =>
        !Path.Exists(path)
        || (File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new(path)) is { Exists: true, Length: 1 };

    /// <summary>Returns no bytes without a file, or if it <see cref="IsLost"/>.</summary>
    /// <param name="dataFolder">The file must lie outside, or a stolen disk or backup would have it too.</param>
    /// <exception cref="IOException">The file cannot be used. The message says why.</exception>
    public static byte[] Read(string? path, string? dataFolder, string setting = Setting) =>
        path is null || IsLost(path) ? [] : ReadFile(path, dataFolder, setting);

    private static byte[] ReadFile(string path, string? dataFolder, string setting)
    {
        var bytes = new byte[MostBytes + 1]; // the length of a device is unknown
        int length;
        try
        {
            using var file = File.OpenRead(path);
            length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"{setting}: the file cannot be read: {failure.Message}", failure);
        }

        if (length is < LeastBytes or > MostBytes)
        {
            throw new IOException(
                $"{setting}: {path} must have from {LeastBytes} bytes to 1 MiB. 'holdfast listing-key FILE' makes such a file."
            );
        }

        var system = Platform.Current;
        if (Directory.Exists(dataFolder) && system.IsWithin(system.RealPath(path), system.RealPath(dataFolder)))
        {
            throw new IOException(
                $"{setting}: {path} lies in the data folder, so whoever has the data could list the keys. Move it elsewhere."
            );
        }

        return bytes[..length];
    }

    /// <inheritdoc cref="Read"/>
    public static byte[] ReadPrevious(string? path, string? dataFolder) => Read(path, dataFolder, PreviousSetting);

    /// <summary>Returns each error as <c>FILE:LINE: message</c>.</summary>
    public static IEnumerable<string> Check(SettingPlaces places, string? path, string? previousPath, string? dataFolder) =>
        [.. CheckFile(places, Setting, path, dataFolder), .. CheckFile(places, PreviousSetting, previousPath, dataFolder)];

    private static IEnumerable<string> CheckFile(SettingPlaces places, string setting, string? path, string? dataFolder)
    {
        try
        {
            _ = path is null || places.OutOfReach.Contains(setting) ? [] : ReadFile(path, dataFolder, setting);
            return [];
        }
        catch (IOException unusable)
        {
            return [$"{places.PlaceOf(setting)}: {unusable.Message}"];
        }
    }
}
