namespace Holdfast.Frameworks.Serializers;

/// <summary>Follows paths through the items of one session, in a number of steps that is proportional to the session's size.</summary>
/// <remarks>
/// References can form circles, so that a path fits in very many ways. Each member therefore adds steps only when the walk
/// first meets it. A step allocates nothing.
/// </remarks>
/// <param name="paths">The number of paths that the caller follows from the top of the session.</param>
internal sealed class ItemWalk(int paths)
{
    private const int LeastSteps = 4096;
    private const int MostSteps = 1_000_000;
    private const int StepsPerMemberAndPath = 4;
    private const int MaxDepth = 100;

    /// <summary>It holds the lists and not their owners, because pickle can give one list to many owners.</summary>
    private readonly HashSet<List<(string Name, Item Value)>> _met = [];
    private readonly Item _hidden = Item.Opaque();
    private long _allowedSteps = LeastSteps;
    private int _steps;
    private bool _starIsHash;

    /// <summary>True if the walk has passed a limit. It then finds nothing more, and may have missed items.</summary>
    public bool HasGivenUp { get; private set; }

    /// <summary>Visits the items at the end of a path, and an opaque one for each part that may hide it.</summary>
    /// <param name="path">Names with dots between them. A star at the end of a part stands for any rest of a name.</param>
    /// <param name="starIsHash">True if that rest has only hexadecimal digits.</param>
    public void Find(Item start, string path, Action<Item> visit, bool starIsHash = false)
    {
        (var outer, _starIsHash) = (_starIsHash, starIsHash); // a visitor may begin another walk
        Find(start, path.AsSpan(), visit, depth: 0);
        _starIsHash = outer;
    }

    private void Find(Item owner, ReadOnlySpan<char> path, Action<Item> visit, int depth)
    {
        if (owner.Members.Count > 0 && _met.Add(owner.Members))
        {
            _allowedSteps += (long)StepsPerMemberAndPath * paths * owner.Members.Count;
        }

        var star = path.IndexOf('*');
        var hasMember = false;
        foreach (var (name, member) in owner.Members)
        {
            HasGivenUp |= ++_steps > Math.Min(_allowedSteps, MostSteps) || depth > MaxDepth;
            if (HasGivenUp)
            {
                return;
            }

            if (!TrySkipName(name, path, star, out var rest))
            {
                continue;
            }

            hasMember = true;
            if (rest.IsEmpty)
            {
                visit(member);
            }
            else
            {
                Find(member, rest, visit, depth + 1);
            }
        }

        if (!hasMember && owner.Kind == ItemKind.Opaque)
        {
            visit(_hidden);
        }
    }

    /// <summary>Returns false unless a path begins with a name. The name itself may have dots.</summary>
    private bool TrySkipName(string name, ReadOnlySpan<char> path, int star, out ReadOnlySpan<char> rest)
    {
        var length =
            star >= 0
            && name.AsSpan().StartsWith(path[..star])
            && !(_starIsHash && name.AsSpan(star).ContainsAnyExcept(IdForm.HexLetters))
                ? star + 1
            : path.StartsWith(name) ? name.Length
            : -1;
        var isFollowedByDot = length > 0 && length < path.Length && path[length] == '.';
        rest = isFollowedByDot ? path[(length + 1)..] : [];
        return isFollowedByDot || length == path.Length;
    }
}
