using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines;

/// <summary>The content of <c>storage.secret_file</c>: a secret on each line, with the one for new values first. A comment begins with #.</summary>
/// <remarks>Sessions need none of them. So a file that cannot be used never stops a start, and only has a <paramref name="Problem"/>.</remarks>
/// <param name="Problem">A clause without a part of the file's text; null if there is none.</param>
public sealed record StorageSecret(IReadOnlyList<string> Lines, string? Problem = null)
{
    private const int LeastLength = 32;
    private const int MostBytes = 16 * 1024;

    /// <param name="path">Null for no file.</param>
    /// <param name="dataFolder">The file must lie outside, or a stolen disk would have it too.</param>
    public static StorageSecret Read(string? path, string? dataFolder)
    {
        if (path is null)
        {
            return new([]);
        }

        try
        {
            using var stream = File.OpenRead(path);
            if (TextFile.Read(stream, MostBytes) is not { IsValid: true } file)
            {
                return new([], $"{path} must be a text of at most 16 KiB, as 'openssl rand -hex 32' prints it");
            }

            var lines = Array.FindAll(file.Text.Split('\n', StringSplitOptions.TrimEntries), line =>
                line is not ([] or ['#', ..])
            );
            string[] secrets = [.. lines.Where(line => line.Length >= LeastLength)];
            var system = Platform.Current;
            return new(
                secrets,
                lines.Length == 0 || secrets.Length < lines.Length
                        ? $"{path} must have a secret of at least {LeastLength} characters on each line"
                    : Directory.Exists(dataFolder) && system.IsWithin(system.RealPath(path), system.RealPath(dataFolder))
                        ? $"{path} lies in the data folder, so a copy of the data has it too"
                    : null
            );
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new([], $"the file cannot be read: {failure.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Returns each error as <c>FILE:LINE: message</c>.</summary>
    public static IEnumerable<string> Check(SettingPlaces places, string? path, string? dataFolder) =>
        !places.OutOfReach.Contains(ValueSecrets.Setting) && Read(path, dataFolder).Problem is { } problem
            ? [$"{places.PlaceOf(ValueSecrets.Setting)}: {ValueSecrets.Setting}: {problem}"]
            : [];
}
