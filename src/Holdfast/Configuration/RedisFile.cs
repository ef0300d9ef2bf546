using System.Collections.Concurrent;
using System.Text;

namespace Holdfast.Configuration;

/// <summary>Reads a <c>redis.conf</c>. In the result, a char is a byte, because Redis knows no encoding.</summary>
internal static class RedisFile
{
    private const int MaxBytes = 1024 * 1024;

    /// <summary>A start and a reload read the configuration again. A pipe would then be empty, and its password lost.</summary>
    private static readonly ConcurrentDictionary<string, Lazy<string>> s_pipes = new();

    /// <exception cref="FormatException">It is a folder, or too large.</exception>
    public static string Read(string path)
    {
        if (s_pipes.TryGetValue(path, out var text))
        {
            return text.Value;
        }

        // Redis takes a folder for an empty file. Docker creates one in place of a mounted file that is missing.
        var file = Directory.Exists(path)
            ? throw new FormatException("this is a folder: name a file, or a pattern such as conf.d/*.conf")
            : File.OpenRead(path);
        return file.CanSeek ? Read(file) : s_pipes.GetOrAdd(path, new Lazy<string>(() => Read(file))).Value;
    }

    /// <summary>Closes the stream, and leaves out the byte order mark of an editor.</summary>
    /// <exception cref="FormatException">It is too large.</exception>
    public static string Read(Stream stream)
    {
        using var owned = stream;
        var buffer = new byte[MaxBytes + 1];
        var bytes = buffer.AsSpan(0, stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
        var mark = Encoding.UTF8.Preamble;
        return bytes.Length <= MaxBytes
            ? Encoding.Latin1.GetString(bytes.StartsWith(mark) ? bytes[mark.Length..] : bytes)
            : throw new FormatException("the file is larger than 1 MiB: check that it is a redis.conf, or split it");
    }
}
