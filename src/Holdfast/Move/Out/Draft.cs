using System.Security.Cryptography;
using System.Text;
using Holdfast.Move.Old;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Move.Out;

internal enum DraftState
{
    /// <summary>Redis waits for the next step.</summary>
    Open,

    /// <summary>Redis has the collection, or does not want it any more.</summary>
    Done,

    /// <summary>Another copy has the draft, or Redis has lost a step.</summary>
    Busy,

    /// <summary>The database has no ledger.</summary>
    Closed,
}

/// <summary>One attempt to write a paged collection to Redis. draft.lua has the rules. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <param name="terms">Null for a mirror.</param>
internal sealed class Draft(OldStore redis, Ledger ledger, SessionKey key, HandOver? terms)
{
    /// <summary>A score holds so many bits exactly.</summary>
    private const long VersionMask = (1L << 52) - 1;

    private readonly string _holder = $"{(terms is null ? 0 : 1)}{RandomNumberGenerator.GetHexString(16)}";
    private readonly byte[] _name = Ledger.NameOf(SealedEntry.NameOf(key));
    private int _steps;

    public DraftState State { get; private set; }

    /// <summary>If Redis has a mirror of this version, that becomes the copy, and only gets the expiry.</summary>
    public Task BeginAsync(Entry root, int items) => SendAsync("Begin", root, part: null, items);

    public Task AddAsync(CollectionValue part) => SendAsync(_steps == 1 ? "First" : "Add", default, part);

    public Task PublishAsync(Entry root) => SendAsync("Publish", root, part: null);

    /// <summary>It never fails, because the draft also expires.</summary>
    public async Task DiscardAsync() =>
        await SendAsync("Discard", default, part: null).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>The claim counts the steps, so a Redis that has lost one refuses the next.</summary>
    private async Task SendAsync(string step, Entry root, CollectionValue? part, int items = 0)
    {
        Invariant.Check(State == DraftState.Open);
        var (draft, claim) = ($":{Convert.ToHexStringLower(_name)}", $":{Convert.ToHexStringLower(_name)}:claim");
        Change[] changes =
        [
            Naming(""),
            part is null
                ? Naming(draft)
                : Naming(draft) with
                {
                    Kind = ChangeKind.Put,
                    EntryKind = part.Kind,
                    Value = new(part.Encode()),
                },
            Naming(claim),
            new(ChangeKind.Renew, key) { EndsAtMs = root.EndsAtMs },
        ];
        State = Enum.Parse<DraftState>(
            await redis.WriteDraftAsync(
                changes,
                [
                    .. HandOver.Encode(terms),
                    step,
                    _name,
                    ~(root.Version & VersionMask),
                    $"{_holder}/{_steps}",
                    $"{_holder}/{_steps + 1}",
                    items,
                ]
            )
        );
        _steps++;
    }

    private Change Naming(string suffix) =>
        new(
            ChangeKind.Check,
            Databases.KeyOf(Databases.DatabaseOf(key.Utf8.Span)!.Value, Encoding.ASCII.GetBytes(ledger.Key + suffix))
        );
}
