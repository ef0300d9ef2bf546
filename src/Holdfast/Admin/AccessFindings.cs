using Holdfast.Access;
using Holdfast.Configuration;

namespace Holdfast.Admin;

/// <summary>Findings about a store that admits nobody or everybody by mistake.</summary>
internal static class AccessFindings
{
    public static IEnumerable<Finding> Of(bool admitsNobody, HoldfastOptions options)
    {
        if (admitsNobody)
        {
            yield return new(Impact.Warning, $"access.file {AccessList.NoCaller}.");
        }

        if (options.ForeignPasswordWarning is { } warning)
        {
            yield return new(Impact.Warning, warning);
        }
    }
}
