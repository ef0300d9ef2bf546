using System.Text;
using Holdfast.Frameworks;

namespace Holdfast.Users;

/// <summary>Names a user, and as much of the application as the caller has said. This class does no I/O.</summary>
public sealed record UserQuestion(string Id)
{
    private const int MaxNamedChoices = 10;

    /// <summary>Null for any.</summary>
    public int? Database { get; init; }

    /// <inheritdoc cref="Database"/>
    public string? Prefix { get; init; }

    /// <inheritdoc cref="Database"/>
    public string? Guard { get; init; }

    /// <summary>Whether the caller has the rights for the keys with a prefix.</summary>
    public Func<byte[], bool> MayUse { get; init; } = static _ => true;

    /// <summary>Returns null for a valid id.</summary>
    public string? Mistake =>
        Id is "" ? "the id of the user is empty"
        : Id.Length > UserFinder.MaxIdLength ? $"the id of a user has at most {UserFinder.MaxIdLength} characters"
        : null;

    public static string Describe(IReadOnlyCollection<KnownApplication> choices) =>
        string.Join("; ", choices.Take(MaxNamedChoices).Select(known => known.Application.ToString()))
        + (choices.Count > MaxNamedChoices ? "; and more" : "");

    /// <summary>The known applications that the caller may ask about, whatever their prefix and guard.</summary>
    public List<KnownApplication> ListVisible(IndexHead head) =>
        [
            .. head.Applications.Where(known =>
                known.Application.Database == (Database ?? known.Application.Database)
                && MayUse(Encoding.UTF8.GetBytes(known.Application.Prefix))
            ),
        ];

    public bool Fits(Application application) =>
        application.Prefix == (Prefix ?? application.Prefix) && application.Guard == (Guard ?? application.Guard);

    /// <summary>Chooses the application without a look at the user, who may have sessions only in somebody else's application.</summary>
    /// <returns>Null if nobody has logged in to any application yet.</returns>
    /// <exception cref="UserQuestionException">The question fits several applications, or none of those that have users.</exception>
    public Application? Choose(IndexHead head, long nowMs)
    {
        var visible = ListVisible(head);
        var fitting = visible.FindAll(known => Fits(known.Application));
        var inUse = fitting.FindAll(known => known.InUseUntilMs > nowMs);
        return (inUse is [] ? fitting : inUse) switch
        {
            _ when head.HasMoreApplications => this is { Database: { } database, Prefix: { } prefix }
            && (Guard ?? OnlyGuardOf(visible)) is { } guard
                ? new(database, prefix, guard)
                : throw new UserQuestionException("there are many applications", []),
            [var only] => only.Application,
            [] when visible is [] => null,
            [] => throw new UserQuestionException("no such application has users", visible),
            var several => throw new UserQuestionException("several applications have users", several),
        };
    }

    public override string ToString() => "(user)";

    private static string? OnlyGuardOf(List<KnownApplication> applications) =>
        applications.Select(known => known.Application.Guard).Distinct().ToList() is [var only] ? only : null;
}

/// <summary>The same id is another person in each application, so Holdfast refuses to guess which one is meant.</summary>
public sealed class UserQuestionException(string cause, IReadOnlyList<KnownApplication> choices)
    : Exception(choices is [] ? cause : $"{cause}. The choices are: {UserQuestion.Describe(choices)}");
