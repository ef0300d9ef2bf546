using Holdfast.Operations.Waiting;
using Holdfast.Sessions;

namespace Holdfast.Redis.Batching;

/// <summary>The place among the waiting writes for commands that stand behind a slow batch of their connection. Thread-safe.</summary>
internal sealed class HeldPlace : IKeyWriter, IDisposable
{
    private readonly IEnumerable<PendingCommand> _commands;
    private readonly StorageWait _wait;

    public HeldPlace(WaitingClient client, IEnumerable<PendingCommand> commands)
    {
        _commands = commands;
        _wait = new(client, (client.NextArrival().Time, long.MaxValue), commands: 0, bytes: 0) { Writer = this };
    }

    /// <summary>Lets later writes of the commands' keys wait until this is disposed. The batches of their own pipeline do not wait.</summary>
    public void Hold() => _wait.HoldPlace();

    public IEnumerable<SessionKey> NamedKeys() => Batch.KeysWrittenBy(_commands);

    public void Dispose() => _wait.Dispose();
}
