using System.Text.Json.Serialization;
using Holdfast.Frameworks.Serializers;
using Holdfast.Storage;

namespace Holdfast.Admin;

/// <summary>One step of <c>holdfast sessions end</c>: either a key, or a search by prefix, text or attribute.</summary>
/// <param name="Key">A key or a cookie.</param>
/// <param name="KeyPrefix">The application's own prefix, for a cookie.</param>
/// <param name="Database">Null for all.</param>
/// <param name="Ends">False only to count.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record EndRequest(string? Key, string? KeyPrefix, string? Prefix, byte[]? Containing, int? Database, bool Ends)
{
    private const int MaxTextLength = 1024;

    /// <summary>The <see cref="EndStep.Next"/> of the previous step.</summary>
    public SearchPosition? From { get; init; }

    /// <summary>The id of a user, in place of a key.</summary>
    public string? User { get; init; }

    public string? Site { get; init; }

    public string? Guard { get; init; }

    /// <summary>With a user: true to also remove all that the index knows of that user.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Erases { get; init; }

    /// <summary>In place of a key: all sessions that have begun before this time.</summary>
    public DateTimeOffset? Before { get; init; }

    /// <summary><c>NAME=VALUE</c>.</summary>
    public string? Attribute { get; init; }

    [JsonIgnore]
    public bool IsSearch => Prefix is not null || ReadsValues;

    [JsonIgnore]
    public bool ReadsValues => Containing is not null || Attribute is not null;

    /// <summary>The same key or user.</summary>
    [JsonIgnore]
    public WhyRequest Subject =>
        new(Key, KeyPrefix, Database)
        {
            User = User,
            Site = Site,
            Guard = Guard,
        };

    public string? FindMistake(int databaseCount = Databases.MaxCount) =>
        Erases && User is null ? "Give the id of a user after --user."
        : Before is not null && (IsSearch || (Key ?? KeyPrefix ?? User ?? Site ?? Guard) is not null)
            ? "Give --before alone, or with --database."
        : !IsSearch && Before is null ? Subject.FindMistake(databaseCount)
        : (User ?? Site ?? Guard) is not null ? "Give either a user or a search."
        : (Key ?? KeyPrefix) is not null ? "Give either a key or a search. For the prefix of one cookie's key, use --key-prefix."
        : Prefix is "" || Containing is [] ? "An empty text would match every session. For that, use 'holdfast sessions end-all'."
        : Attribute is not null && Containing is not null ? "Give either --attribute or --containing."
        : Attribute is not null && AttributeQuery.Parse(Attribute) is null ? "Give a name and a value, as in --attribute user=17."
        : Prefix?.Length > MaxTextLength || (Containing?.Length ?? Attribute?.Length) > MaxTextLength
            ? $"A text can have at most {MaxTextLength} bytes."
        : Database < 0 || Database >= databaseCount ? $"The database must be a number from 0 to {databaseCount - 1}."
        : From?.Cursor < 0 ? "The cursor must be that of the previous step."
        : null;

    public override string ToString() => "(session key)";
}

internal sealed record SearchPosition(int Database, long Cursor);

/// <param name="Unlisted">Keys whose names are not stored.</param>
/// <param name="Next">Null after the last step.</param>
/// <param name="StopsSaves">Whether a page that is under way can no longer save an ended session.</param>
internal sealed record EndStep(long Searched, long Matched, long Unlisted, long Unreadable, SearchPosition? Next, bool StopsSaves)
{
    /// <summary>For a user of the index: the application that was chosen.</summary>
    public string? Application { get; init; }

    /// <summary>Why sessions may be left that the request has meant; null if none can be.</summary>
    public string? Gap { get; init; }

    /// <summary>The keys that a search has taken for sessions.</summary>
    public long Examined { get; init; }

    /// <summary>The sessions of which a search for an attribute could not tell whether they match.</summary>
    public long Unjudged { get; init; }

    /// <summary>In a search of all sessions for an attribute: the named frameworks of which this step has met no key.</summary>
    public IReadOnlyList<string>? FrameworksWithoutKeys { get; init; }

    /// <summary>Returns the sum of this step and the next one of the same search.</summary>
    public EndStep Add(EndStep step) =>
        step with
        {
            Searched = Searched + step.Searched,
            Matched = Matched + step.Matched,
            Unlisted = Unlisted + step.Unlisted,
            Unreadable = Unreadable + step.Unreadable,
            StopsSaves = StopsSaves && step.StopsSaves,
            Examined = Examined + step.Examined,
            Unjudged = Unjudged + step.Unjudged,
            FrameworksWithoutKeys = FrameworksWithoutKeys?.Intersect(step.FrameworksWithoutKeys ?? []).ToList()
                ?? step.FrameworksWithoutKeys,
        };
}
