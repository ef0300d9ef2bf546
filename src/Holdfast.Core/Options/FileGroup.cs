using System.Security.Cryptography;

namespace Holdfast.Options;

/// <summary>Checks files that are used together, such as a certificate and its key.</summary>
public static class FileGroup
{
    /// <summary>Opens each file. If all are there, checks their content, which must fit together.</summary>
    public static List<string> Check(SettingPlaces places, NamedFile[] files, Action load)
    {
        var given = files.Where(file => file.Path is not null).ToList();
        var reachable = given.Where(file => !places.OutOfReach.Contains(file.Setting)).ToList();
        List<string> errors = [];
        foreach (var (setting, path) in reachable)
        {
            if (FindFailure(() => File.OpenRead(path!).Dispose()) is { } failure)
            {
                errors.Add($"{places.PlaceOf(setting)}: {setting}: the file cannot be read: {failure}");
            }
        }

        if (errors.Count == 0 && reachable.Count == given.Count && FindFailure(load) is { } unusable)
        {
            errors.Add(
                $"{places.PlaceOf(given[0].Setting)}: " + $"{string.Join(", ", given.Select(file => file.Setting))}: {unusable}"
            );
        }

        return errors;
    }

    private static string? FindFailure(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception failure)
            when (failure is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }
}
