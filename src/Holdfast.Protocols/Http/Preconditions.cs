using Holdfast.Storage;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Protocols.Http;

/// <summary>The headers <c>If-Match</c> and <c>If-None-Match</c> (RFC 9110, 13.1). Sessions have no entity tags, so only <c>*</c> can match.</summary>
internal static class Preconditions
{
    /// <summary>Returns null for a demand that no session can meet.</summary>
    public static Condition? Of(IHeaderDictionary headers)
    {
        var needsAbsence = headers.IfNoneMatch is { Count: > 0 } unwanted && unwanted.Contains("*");
        if (headers.IfMatch.Count == 0)
        {
            return needsAbsence ? Condition.Absent : Condition.Always;
        }

        return headers.IfMatch.Contains("*") && !needsAbsence ? Condition.Present : null;
    }
}
