using Holdfast.Options;
using Holdfast.Storage.Systems;

namespace Holdfast.Access;

/// <summary>Reads and extends the file of <c>access.file</c>. Each error has the form <c>FILE:LINE: message</c>.</summary>
public static class AccessFile
{
    private const int MaxBytes = 4 * 1024 * 1024;

    private const string Heading = "# The callers of Holdfast. To revoke a token, delete its line.";

    /// <summary>Returns null if the file has errors.</summary>
    public static AccessList? Read(string path, out IReadOnlyList<string> errors)
    {
        try
        {
            using var stream = File.OpenRead(path);
            return Parse(path, ReadText(stream), out errors);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            errors = [$"{path}: {unreadable.Message}"];
            return null;
        }
    }

    /// <summary>
    /// Appends a line in the file's own encoding, or creates the file. Returns the errors, if the server would refuse the result.
    /// </summary>
    public static IReadOnlyList<string> Add(string path, string line)
    {
        try
        {
            var isNew = !File.Exists(path);
            using FileStream stream = new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            var file = ReadText(stream);
            var lineEnd = file.Text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : LineEndOf(file.Text).ToString();
            var isLineOpen = file.Text.Length > 0 && file.Text[^1] != lineEnd[^1];
            var heading = string.IsNullOrWhiteSpace(file.Text) ? Heading + lineEnd : "";
            var added = (isLineOpen ? lineEnd : "") + heading + line + lineEnd;
            if (Parse(path, file.IsValid ? file with { Text = file.Text + added } : file, out var errors) is null)
            {
                return errors;
            }

            if (isNew)
            {
                Platform.Current.LetOthersRead(stream.SafeFileHandle); // the service reads it as a user of its own
            }

            stream.Write(file.Encoding.GetBytes(added));
            Platform.Current.SyncFile(stream);
            return [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [$"{path}: {failure.Message}"];
        }
    }

    private static TextFile ReadText(Stream stream) =>
        TextFile.Read(stream, MaxBytes) ?? throw new IOException($"the file is larger than {MaxBytes / 1024 / 1024} MiB");

    /// <summary>A carriage return alone ends a line only in a file that has no line feed.</summary>
    private static char LineEndOf(string text) =>
        text.Contains('\r', StringComparison.Ordinal) && !text.Contains('\n', StringComparison.Ordinal) ? '\r' : '\n';

    private static AccessList? Parse(string path, TextFile file, out IReadOnlyList<string> errors)
    {
        if (!file.IsValid)
        {
            errors = [$"{path}:{file.LastLine}: {TextFile.Problem}"];
            return null;
        }

        List<(int Line, string Message)> found = [];
        var list = AccessList.Parse(file.Text.Split(LineEndOf(file.Text)).Select(line => line.TrimEnd('\r')), found);
        errors = [.. found.Select(error => $"{path}:{error.Line}: {error.Message}")];
        return found.Count == 0 ? list : null;
    }
}
