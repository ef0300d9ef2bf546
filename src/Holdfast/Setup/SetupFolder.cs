using System.Text;
using Holdfast.Storage.Systems;

namespace Holdfast.Setup;

/// <summary>The output of <c>holdfast setup</c>. Only its owner can read the files.</summary>
internal sealed class SetupFolder(string root)
{
    public bool Has(string name) => Path.Exists(Path.Combine(root, name));

    /// <summary>Returns null for a missing file.</summary>
    public string? Read(string name) => ReadWhole(name)?.Trim();

    /// <summary>As <see cref="Read"/>, with the white space at both ends.</summary>
    public string? ReadWhole(string name) => Has(name) ? File.ReadAllText(Path.Combine(root, name)) : null;

    /// <summary>Replaces a file in one step, so that a full disk leaves no half of a secret.</summary>
    public void Write(string name, string text)
    {
        var path = Path.Combine(root, name);
        var draft = $"{path}.new";
        Platform.Current.CreatePrivateFolder(Path.GetDirectoryName(path)!);
        File.Delete(draft);
        using (var file = Platform.Current.OpenPrivateFile(draft, new() { Mode = FileMode.CreateNew, Access = FileAccess.Write }))
        {
            file.Write(Encoding.UTF8.GetBytes($"{text.ReplaceLineEndings("\n").TrimEnd()}\n"));
            Platform.Current.SyncFile(file);
        }

        File.Move(draft, path, overwrite: true);
    }
}
