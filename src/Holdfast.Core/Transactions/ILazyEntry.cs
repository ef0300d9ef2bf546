using Holdfast.Transactions.Requests;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>A value that a store returns without its bytes. The value fetches items when a command asks, and the store edits it in place.</summary>
public interface ILazyEntry
{
    EntryValue Open(Transaction transaction);

    /// <summary>The version for WATCH. That of the entry does not follow the items.</summary>
    ValueTask<long> ReadVersionAsync(Transaction transaction);
}

/// <summary>The items that the lazy entries of one attempt have fetched. A snapshot of versions cannot check those reads.</summary>
public interface ILazyReads
{
    /// <summary>Ends an attempt without changes, whose reads are from several moments.</summary>
    ValueTask<Attempt> CheckAsync();

    /// <summary>For a reply that stays true if the items change. On a busy collection, their check would fail again and again.</summary>
    void Forget();
}
