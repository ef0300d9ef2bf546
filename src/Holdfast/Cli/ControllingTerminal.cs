using Holdfast.Storage.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Cli;

/// <summary>The keyboard of a command whose standard input is a pipe or a file. Windows is not supported.</summary>
internal static class ControllingTerminal
{
    /// <summary>Whether there is such a keyboard, and standard input is not known to be empty, as <c>/dev/null</c> is. Reads nothing.</summary>
    public static bool ExistsBesideInput()
    {
        if (Platform.Current.TerminalDevice is not { } device)
        {
            return false;
        }

        try
        {
            using var keyboard = File.OpenHandle(device);
            using SafeFileHandle handle = new(0, ownsHandle: false);
            using FileStream input = new(handle, FileAccess.Read, bufferSize: 0);
            return !input.CanSeek || input.Length > 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false; // as after setsid
        }
    }

    public static string? ReadLine()
    {
        using StreamReader keyboard = new(Platform.Current.TerminalDevice!);
        return keyboard.ReadLine();
    }
}
