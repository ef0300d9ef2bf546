using Holdfast.Operations;
using Holdfast.Operations.Waiting;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>One command of a client: all that its method gets.</summary>
internal sealed class Call : IKeyWriter
{
    public Call(Arguments arguments, Client client, RedisServer server)
        : this(arguments, client, server, new Transaction(server.Sessions, arguments.Size, client.Waiting.Start(arguments.Size)))
    { }

    private Call(Arguments arguments, Client client, RedisServer server, Transaction transaction)
    {
        (Arguments, Client, Server, Transaction) = (arguments, client, server, transaction);
        Command = CommandTable.Find(arguments[0].Span);
        KeyCount = Command?.Takes(arguments.Count) is true ? Command.Keys.CountIn(arguments) : 0;
    }

    /// <summary>Null if the table has no such command. A method never sees that.</summary>
    public Command? Command { get; }

    public Arguments Arguments { get; }

    public Client Client { get; }

    public RedisServer Server { get; }

    public Transaction Transaction { get; }

    /// <summary>Whether one of its keys is <see cref="IEntryStore.IsPlainKey">plain</see>. Without keys, whether the store is.</summary>
    public bool IsPlain => Server.Sessions.Store is { IsPlain: true } store && (KeyCount == 0 || AllKeys.Any(store.IsPlainKey));

    /// <summary>False if the store has only database 0.</summary>
    public bool HasDatabases => !Server.Sessions.Store.IsPlainKey(Databases.KeyOf(1, default));

    public int KeyCount { get; }

    /// <summary>The first key.</summary>
    public SessionKey Key => KeyAt(0);

    public IEnumerable<SessionKey> AllKeys => Enumerable.Range(0, KeyCount).Select(KeyAt);

    /// <param name="key">0 for the first of the keys that the row names.</param>
    public ReadOnlyMemory<byte> NameOfKey(int key) => Arguments[Command!.Keys.IndexOf(key)];

    /// <inheritdoc cref="NameOfKey"/>
    public SessionKey KeyAt(int key) => Databases.KeyOf(Client.Database, NameOfKey(key));

    /// <summary>The keys of the command. For EXEC, the keys of the queued commands. For a script, the declared keys.</summary>
    public IEnumerable<SessionKey> NamedKeys()
    {
        var commands = Command!.Has(Traits.EndsTransaction) ? Client.Pending.Queued ?? [] : [Arguments];
        return from arguments in commands
            let row = CommandTable.Find(arguments[0].Span)!
            let keys = row.Has(Traits.RunsScript) ? Keys.OfScript : row.Keys
            from key in Enumerable.Range(0, keys.CountIn(arguments))
            select Databases.KeyOf(Client.Database, arguments[keys.IndexOf(key)]);
    }

    /// <summary>An argument as a whole number.</summary>
    /// <param name="error">Null for the usual errors of Redis.</param>
    public long IntegerAt(int index, long least = long.MinValue, string? error = null)
    {
        var number = Integers.Parse(Arguments[index].Span) ?? throw new CommandException(error ?? Errors.NotAnInteger);
        return number >= least ? number : throw new CommandException(error ?? Errors.OutOfRange(least, long.MaxValue));
    }

    /// <summary>Reads an entry that must be of one kind. Returns null for a missing key.</summary>
    public async ValueTask<Item?> ReadAsync(SessionKey key, EntryKind kind)
    {
        var item = await Transaction.ReadAsync(key);
        return item is null || item.Kind == kind ? item : throw Errors.WrongKind();
    }

    /// <summary>Runs another command within this one's transaction, with all checks. Its error is its reply.</summary>
    /// <param name="arguments">Must not change until the transaction is disposed.</param>
    /// <param name="admit">May refuse the command, after the usual checks, with a <see cref="CommandException"/>.</param>
    /// <exception cref="OperationException">The whole transaction has to end.</exception>
    public async ValueTask<Reply> RunNestedAsync(Arguments arguments, Action<Command, Operation>? admit = null)
    {
        try
        {
            Call nested = new(arguments, Client, Server, Transaction);
            var operation = Admission.Check(nested);
            admit?.Invoke(nested.Command!, operation);
            return await nested.Command!.RunAsync(nested);
        }
        catch (CommandException error)
        {
            Report(error.Refusal);
            return Reply.Error(error.Message);
        }
    }

    /// <summary>Tells the operator of a refusal, if there is one.</summary>
    public void Report(Refusal? refusal)
    {
        if (refusal is not null)
        {
            Server.Sessions.Refusals.Report(refusal, Client.Address);
        }
    }
}
