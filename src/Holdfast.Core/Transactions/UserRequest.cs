using Holdfast.Operations;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;

namespace Holdfast.Transactions;

/// <summary>Runs <see cref="UserOperations"/> as a request of their own, for HTTP and for operators.</summary>
/// <param name="work">Runs once for each attempt.</param>
public sealed class UserRequest<T>(SessionService service, Func<UserOperations, ValueTask<T>> work) : SingleRequest(service)
{
    private T? _answer;
    private Exception? _refusal;

    /// <exception cref="OperationException">The storage has failed, or the request is invalid.</exception>
    /// <exception cref="UserQuestionException">The question is ambiguous.</exception>
    public async Task<T> AskAsync()
    {
        await Task.Yield(); // a user can have many sessions, and the caller's thread may serve other clients
        var outcome = await ServeAsync();
        await Task.Yield();
        return outcome == Outcome.Done && _refusal is null
            ? _answer!
            : throw _refusal ?? OperationException.StorageFailed(outcome);
    }

    protected override async ValueTask RunCommandAsync()
    {
        try
        {
            (_answer, _refusal) = (await work(Transaction.Users), null);
        }
        catch (Exception refusal) when (refusal is UserQuestionException or OperationException { Outcome: Outcome.Invalid })
        {
            _refusal = refusal;
            throw refusal as OperationException ?? new(refusal.Message, Outcome.Invalid);
        }
    }
}
