using Holdfast.Operations;
using Holdfast.Storage;

namespace Holdfast.Transactions.Running;

/// <summary>How a <see cref="Runner"/> has ended.</summary>
public abstract record RunResult
{
    /// <summary>The last attempt has taken effect, so its replies are valid.</summary>
    public sealed record Done : RunResult
    {
        public static Done Instance { get; } = new();
    }

    /// <summary>Other clients want these keys too. Share one commit with them, or run again. Nothing was applied.</summary>
    public sealed record Contended(SessionKey[] Keys) : RunResult;

    /// <summary>The commands must run in smaller groups. Nothing was applied.</summary>
    public sealed record Split : RunResult;

    /// <inheritdoc cref="Requests.Attempt.NoReceipt"/>
    public sealed record NoReceipt : RunResult;

    /// <inheritdoc cref="Requests.Attempt.Overtaken"/>
    public sealed record Overtaken(SessionKey Key, long ArrivedAt) : RunResult;

    /// <param name="IsInDoubt">Whether the changes may have taken effect all the same.</param>
    /// <param name="IsPermanent">False after an outage, in which another instance might serve.</param>
    public sealed record Failed(OperationException Error, bool IsInDoubt, bool IsPermanent) : RunResult;
}
