using Holdfast.Access;

namespace Holdfast.Observing;

/// <summary>Names who has ended a key. The names are stored, and follow the word "by".</summary>
public static class Origins
{
    public const string Operator = "'holdfast sessions end-all'";
    public const string OperatorByChoice = "an operator, with 'holdfast sessions end'";

    /// <param name="caller">Null if clients need no login.</param>
    public static string Of(Caller? caller, string address) =>
        caller is null ? address : $"the caller {caller.Name} at {address}";
}
