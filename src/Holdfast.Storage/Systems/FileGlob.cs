using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Holdfast.Storage.Systems;

/// <summary>glob(3) of the C library. .NET sets no locale, so it matches and sorts by bytes.</summary>
[UnsupportedOSPlatform("windows")]
internal static partial class FileGlob
{
    /// <summary>More than the size of <c>glob_t</c> on each system.</summary>
    private const int ResultWords = 16;

    /// <inheritdoc cref="Platform.FindPaths"/>
    public static string[] Find(string pattern)
    {
        // GLOB_ERR, GLOB_NOMATCH, and the place of gl_pathv in glob_t. Its first word is gl_pathc.
        var (stopAtError, noMatch, pathsWord) = OperatingSystem.IsMacOS() ? (4, -3, 4) : (1, 3, 1);
        Span<nint> result = stackalloc nint[ResultWords];
        result.Clear();
        try
        {
            var code = Search(pattern, stopAtError, onError: 0, result);
            if (code != 0)
            {
                return code == noMatch ? [] : throw new IOException("a folder cannot be listed");
            }

            var paths = new string[result[0]];
            for (var index = 0; index < paths.Length; index++)
            {
                paths[index] = Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(result[pathsWord], index * nint.Size))!;
            }

            return paths;
        }
        finally
        {
            Free(result);
        }
    }

    [LibraryImport("libc", EntryPoint = "glob", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Search(string pattern, int flags, nint onError, Span<nint> result);

    [LibraryImport("libc", EntryPoint = "globfree")]
    private static partial void Free(Span<nint> result);
}
