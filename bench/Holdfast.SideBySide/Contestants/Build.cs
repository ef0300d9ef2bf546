namespace Holdfast.SideBySide.Contestants;

/// <summary>A program of Holdfast, and its name in the tables.</summary>
internal sealed record Build(string Name, string Program)
{
    /// <summary>A release has its version as its name.</summary>
    public bool IsRelease => Version.TryParse(Name.Split(' ')[0], out _);

    /// <summary>From <c>NAME=PATH</c>, or from a path alone.</summary>
    public static Build Parse(string text)
    {
        var parts = text.Split('=', 2);
        return new Build(parts.Length == 2 ? parts[0] : "Holdfast", Path.GetFullPath(parts[^1]));
    }
}
