namespace Holdfast.Transactions;

/// <summary>One command, script or MULTI that deletes keys.</summary>
/// <param name="origin">Who has sent it.</param>
public sealed class Deletion(string origin)
{
    public string Origin => origin;

    public int Keys { get; set; }
}
