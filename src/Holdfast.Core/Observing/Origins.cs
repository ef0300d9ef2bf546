using Holdfast.Access;

namespace Holdfast.Observing;

/// <summary>Names who has ended a key. The names are stored, and follow the word "by".</summary>
public static class Origins
{
    public const string Operator = "'holdfast sessions end-all'";
    public const string OperatorByChoice = "an operator, with 'holdfast sessions end'";
    public const string Limit = "the limit sessions.max_per_user";

    /// <summary>For a client that ends the sessions of a user through the index.</summary>
    public static string OfApplication(string client) => $"{client}, which has ended sessions of that user";

    /// <param name="caller">Null if clients need no login.</param>
    public static string Of(Caller? caller, string address) =>
        caller is null ? address : $"the caller {caller.Name} at {address}";
}
