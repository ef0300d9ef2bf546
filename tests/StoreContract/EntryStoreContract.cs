using System.Text;
using Xunit;

namespace Holdfast.Storage.Contract;

/// <summary>
/// What every store must do. A store's test class inherits this, and says how to open one and how time passes for it. A test of something that
/// the store says it cannot do asserts the refusal instead.
/// </summary>
public abstract partial class EntryStoreContract : IAsyncLifetime
{
    private IEntryStore? _store;

    /// <summary>The store under test.</summary>
    protected virtual IEntryStore Store => _store ?? throw new InvalidOperationException("The store is not open.");

    /// <summary>A second instance on the same storage, if the engine can have one.</summary>
    protected virtual IEntryStore Other => Store;

    /// <summary>The start of all keys, for a store that is not empty.</summary>
    protected virtual string Prefix => "";

    private static CancellationToken None => CancellationToken.None;

    public async ValueTask InitializeAsync() => _store = await OpenAsync();

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Opens an empty store.</summary>
    protected abstract ValueTask<IEntryStore> OpenAsync();

    protected virtual ValueTask CloseAsync() => default;

    /// <summary>Lets so much time pass for the store: a fake clock moves, a real one is waited for.</summary>
    protected abstract ValueTask PassAsync(TimeSpan time);

    /// <summary>For a store whose expired roots count until its own sweep has run.</summary>
    protected virtual Task RemoveExpiredAsync() => Task.CompletedTask;

    /// <summary>A key of its own memory.</summary>
    private SessionKey Key(string name, int database = 0) => Databases.KeyOf(database, Encoding.UTF8.GetBytes(Prefix + name));
}
