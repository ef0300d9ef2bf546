namespace Holdfast.Messaging;

/// <summary>The memory that queued messages may take. Thread-safe.</summary>
public interface IMessageBudget
{
    /// <summary>Changes a reservation so that it covers so many bytes. Returns false, and leaves it, if there is no room.</summary>
    bool TryCover(ref long reserved, long bytes);
}
