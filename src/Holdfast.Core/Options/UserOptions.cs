namespace Holdfast.Options;

/// <summary>The settings of the index of users.</summary>
public sealed class UserOptions
{
    public const int HighestLimit = 500;

    /// <summary>Null for the default: on, except with Kask's command line.</summary>
    public bool? IsIndexed;

    /// <summary>Where applications keep the user's id, if their framework leaves that to them.</summary>
    public IReadOnlyList<string> Attributes = [];

    /// <summary>0 for no limit.</summary>
    public int MaxPerUser;
}
