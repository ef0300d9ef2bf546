namespace Holdfast.Http;

/// <summary>What a write or delete demands of the session that is there.</summary>
internal enum Precondition
{
    None,
    Present,
    Absent,

    /// <summary>No session meets the demand.</summary>
    Impossible,
}

/// <summary>The headers <c>If-Match</c> and <c>If-None-Match</c> (RFC 9110, 13.1). Sessions have no entity tags, so only <c>*</c> can match.</summary>
internal static class Preconditions
{
    public static Precondition Of(IHeaderDictionary headers)
    {
        var needsAbsence = headers.IfNoneMatch.Contains("*");
        if (headers.IfMatch.Count == 0)
        {
            return needsAbsence ? Precondition.Absent : Precondition.None;
        }

        return headers.IfMatch.Contains("*") && !needsAbsence ? Precondition.Present : Precondition.Impossible;
    }
}
