using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>One command of a client: all that its method gets.</summary>
public class Call
{
    /// <summary>Arguments, or queued commands.</summary>
    private const int ShortWork = 32;

    /// <summary>The name of a command, its key, and two members or a field with its value.</summary>
    private const int FewItemsArguments = 4;

    private Reads? _reads;

    public Call(Arguments arguments, Client client, RedisServer server)
    {
        (Arguments, Client, Server) = (arguments, client, server);
        Command = CommandTable.Find(arguments[0].Span);
        KeyCount = Command?.Takes(arguments.Count) is true ? Command.Keys.CountIn(arguments) : 0;
    }

    /// <summary>Null if the table has no such command. A method never sees that.</summary>
    public Command? Command { get; }

    public Arguments Arguments { get; }

    public Client Client { get; }

    public RedisServer Server { get; }

    /// <summary>When it reached this instance or its proxy. Only a command that has come from the client has an arrival of its own.</summary>
    public ArrivalTime Arrival { get; init; }

    /// <summary>It is set before the method of the command runs. A command about subscriptions has none outside MULTI.</summary>
    public Transaction Transaction { get; set; } = null!;

    /// <summary>Whether its client has used a name that <c>rename-command</c> has taken away.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether a script has called it.</summary>
    public bool IsInScript { get; private init; }

    /// <summary>What it needs from the store about its keys.</summary>
    public Reads Reads => _reads ??= Command!.ReadsOf?.Invoke(Arguments) ?? Command.Reads;

    /// <summary>False for a script or a queue that is known to only read, and for every other command that only reads.</summary>
    public bool MayWrite =>
        Command!.Has(Traits.EndsTransaction)
            ? Client.Pending.Queued?.Exists(queued => Nested(queued).MayWrite) is true
            : Command.Has(Traits.RunsScript) || Command.Operation is not (Operation.None or Operation.Read);

    /// <summary>Whether it may take so long that it must leave a thread that many clients share.</summary>
    public bool IsLong =>
        IsLongCommand(Command!, Arguments)
        || (
            Client.Pending.Queued is { } queue
            && (queue.Count > ShortWork || queue.Exists(queued => IsLongCommand(CommandTable.Find(queued[0].Span)!, queued)))
        );

    /// <summary>Whether it is quick even in a large collection. Each named item costs a search.</summary>
    public bool UsesFewItems => Command!.Has(Traits.NamedItems) && Arguments.Count <= FewItemsArguments;

    /// <summary>As <see cref="Client.IsOnlySubscriber"/>, after the earlier commands of the transaction.</summary>
    public bool IsFromSubscriber =>
        Client.Inbox.Plan is { } plan ? !Client.HasAskedForResp3 && plan.HasAny : Client.IsOnlySubscriber;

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

    /// <summary>An argument as a score of a sorted set.</summary>
    public double ScoreAt(int index, string error = "ERR value is not a valid float") =>
        Scores.Parse(Arguments[index].Span) ?? throw new CommandException(error);

    /// <summary>Refuses the command if the store does not meet a need for a key.</summary>
    /// <param name="asked">What the client has asked for. It has nothing that the client sent.</param>
    public void Require(SessionKey key, Need need, string asked)
    {
        if (Server.Sessions.Store.WhyUnsupported(key, need) is { } reason)
        {
            throw Errors.Unsupported(reason, asked);
        }
    }

    /// <summary>Lets the transaction read the keys together with others.</summary>
    public void ExpectKeys()
    {
        var reads = KeyCount == 0 ? Reads.Nothing : Reads;
        for (var index = 0; index < KeyCount && reads != Reads.Nothing; index++)
        {
            Transaction.Expect(
                KeyAt(index),
                index == Command!.ReplacedKey ? Reads.Nothing : reads,
                mayDelete: Command.Operation == Operation.Delete
            );
        }
    }

    /// <summary>Returns null for a missing key.</summary>
    /// <exception cref="CommandException">The key has another type.</exception>
    public static TValue? OfType<TValue>(EntryValue? value)
        where TValue : EntryValue => value is null ? null : value as TValue ?? value.As<TValue>() ?? throw Errors.WrongKind();

    /// <inheritdoc cref="OfType"/>
    public async ValueTask<StringValue?> StringAsync(SessionKey key) => OfType<StringValue>(await Transaction.ReadAsync(key));

    /// <summary>Returns an empty one for a missing key. After an edit, call <see cref="SaveAsync"/>.</summary>
    /// <exception cref="CommandException">The key has another type.</exception>
    public async ValueTask<IHashValue> HashAsync(SessionKey key) =>
        CollectionOf<IHashValue>(await Transaction.ReadAsync(key)) ?? new HashValue(default, Transaction);

    /// <inheritdoc cref="HashAsync"/>
    public async ValueTask<ISetValue> SetAsync(SessionKey key) =>
        CollectionOf<ISetValue>(await Transaction.ReadAsync(key)) ?? new SetValue(default, Transaction);

    /// <inheritdoc cref="HashAsync"/>
    public async ValueTask<IListValue> ListAsync(SessionKey key) =>
        CollectionOf<IListValue>(await Transaction.ReadAsync(key)) ?? new ListValue(default, Transaction);

    /// <inheritdoc cref="HashAsync"/>
    public async ValueTask<ISortedSetValue> SortedSetAsync(SessionKey key) =>
        CollectionOf<ISortedSetValue>(await Transaction.ReadAsync(key)) ?? new SortedSetValue(default, Transaction);

    /// <summary>Stores a collection that was read and edited. An empty one deletes the key, also if that seemed missing.</summary>
    /// <param name="expiresAtMs">Null to keep the key's expiry.</param>
    public async ValueTask SaveAsync(
        SessionKey key,
        ICollectionValue collection,
        long? expiresAtMs = null,
        Intent intent = Intent.Edit
    )
    {
        if (collection.IsEmpty)
        {
            await Transaction.DeleteAsync(key);
        }
        else
        {
            Transaction.Put(key, (EntryValue)collection, expiresAtMs ?? Transaction.ExpiryToKeep(key), intent);
        }
    }

    /// <summary>Stores the collection of the first key if it has changed or is empty. Answers the number of changes.</summary>
    public async ValueTask<Reply> SaveCountedAsync(ICollectionValue collection, int changed, Intent intent)
    {
        if (changed > 0 || collection.IsEmpty)
        {
            await SaveAsync(Key, collection, intent: intent);
        }

        return Reply.Integer(changed);
    }

    /// <summary>Replaces the first key, and its expiry, by a new collection. Answers the number of its members.</summary>
    public async ValueTask<Reply> StoreResultAsync(CollectionValue result)
    {
        await SaveAsync(Key, result, expiresAtMs: 0);
        return Reply.Integer(result.Count);
    }

    /// <summary>Another command in this one's transaction.</summary>
    public Call Nested(Arguments arguments) =>
        new(arguments, Client, Server) { Transaction = Transaction, IsInScript = Command?.Has(Traits.RunsScript) is true };

    /// <summary>Runs another command within this one's transaction, with all checks. Its error is its reply.</summary>
    /// <param name="arguments">Must not change until the transaction is disposed.</param>
    /// <param name="admit">May refuse the command, after the usual checks, with a <see cref="CommandException"/>.</param>
    /// <exception cref="OperationException">The whole transaction has to end.</exception>
    public async ValueTask<Reply> RunNestedAsync(Arguments arguments, Action<Command, Operation>? admit = null)
    {
        try
        {
            var nested = Nested(arguments);
            var operation = Admission.Check(nested);
            admit?.Invoke(nested.Command!, operation);
            for (var index = 2; index < arguments.Count && nested.KeyCount == 1 && operation.HasFlag(Operation.Write); index++)
            {
                Transaction.CheckValueSize(arguments[index].Length); // a script can build a longer item than a client can send
            }

            if (nested.KeyCount > 1)
            {
                nested.ExpectKeys();
            }

            Transaction.BeginNestedCommand(operation);
            var reply = await nested.Command!.RunAsync(nested);
            for (var key = 0; key < nested.KeyCount && operation.HasFlag(Operation.Read); key++)
            {
                Transaction.NoteSeen(nested.KeyAt(key), isOwnLock: nested.Command.Name == "GET" && IsToken(reply));
            }

            return reply;
        }
        catch (CommandException error)
        {
            Report(error.Refusal);
            Client.Database = RefusedSelect.DatabaseAfter(arguments, Client.Database);
            return Reply.Error(error.Message);
        }
    }

    /// <summary>Tells the operator of a refusal, if there is one.</summary>
    public void Report(Refusal? refusal)
    {
        if (refusal is not null)
        {
            Server.Sessions.Refusals.Report(refusal, Client.Address, Client.Login.IsComplete);
        }
    }

    /// <summary>Whether this is a script with one key and one argument, and the reply is that argument.</summary>
    private bool IsToken(in Reply reply) =>
        Command!.Has(Traits.RunsScript)
        && Arguments.Count == 5
        && Arguments.Is(2, "1"u8)
        && !reply.Bytes.IsEmpty
        && reply.Bytes.Span.SequenceEqual(Arguments[4].Span);

    /// <summary>A string can be a hash too.</summary>
    private static TCollection? CollectionOf<TCollection>(EntryValue? value)
        where TCollection : class, ICollectionValue =>
        value is null ? null : value as TCollection ?? value.As<HashValue>() as TCollection ?? throw Errors.WrongKind();

    private static bool IsLongCommand(Command command, Arguments arguments) =>
        arguments.Count > ShortWork || command.Has(Traits.Slow);
}
