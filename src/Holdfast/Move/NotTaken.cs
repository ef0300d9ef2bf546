using static System.FormattableString;

namespace Holdfast.Move;

/// <summary>Keys of the old store that the new one cannot hold. They are not named, because keys are credentials.</summary>
/// <param name="Reason">The rest of a sentence after "5 keys of database 0:".</param>
internal sealed record NotTaken(int Database, string Reason, long Keys = 1)
{
    public static List<NotTaken> Sum(IEnumerable<NotTaken> parts) =>
        [
            .. parts.GroupBy(
                part => (part.Database, part.Reason),
                (alike, group) => new NotTaken(alike.Database, alike.Reason, group.Sum(part => part.Keys))
            ),
        ];

    public override string ToString() => Invariant($"{Keys:N0} {(Keys == 1 ? "key" : "keys")} of database {Database}: {Reason}");
}
