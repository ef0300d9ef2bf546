using System.Buffers;
using System.IO.Pipelines;
using Holdfast.Limiting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Protocols.Http;

/// <summary>A request's body in the connection's own buffers, until <see cref="Release"/>.</summary>
/// <param name="Bytes">The whole body, unless <paramref name="Refusal"/> or <see cref="IsClientGone"/> is set.</param>
/// <param name="Refusal"><see cref="ProblemDetails.TooLarge"/>, or <see cref="ProblemDetails.Unavailable"/> when the budget is used up. The rest was
/// not read.</param>
internal readonly record struct RequestBody(
    PipeReader? Reader, ReadOnlySequence<byte> Bytes, BufferBudget? Budget, long Reserved, ProblemDetails? Refusal)
{
    /// <summary>The client disconnected before the end of the body.</summary>
    public bool IsClientGone { get; private init; }

    /// <summary>
    /// Reads the whole body. The budget is reserved for received bytes only, because a client may announce a large body and never send it.
    /// </summary>
    /// <exception cref="BadHttpRequestException">The body is malformed or too slow. Kestrel must get this exception: it answers the
    /// client.</exception>
    public static async ValueTask<RequestBody> ReadAsync(HttpRequest request, Limits limits, CancellationToken cancellationToken)
    {
        var budget = limits.Buffers;
        if (limits.ValueBytes.Refuses(request.ContentLength ?? 0))
        {
            return new RequestBody(null, default, null, 0, ProblemDetails.TooLarge);
        }

        var reader = request.BodyReader;
        long reserved = 0;
        try
        {
            while (true)
            {
                // Kestrel cancels a pending read when the server stops. The client is still sending then, so the loop goes on.
                var read = await reader.ReadAsync(cancellationToken);
                var length = read.Buffer.Length;
                if (limits.ValueBytes.Refuses(length))
                {
                    return new RequestBody(reader, read.Buffer, budget, reserved, ProblemDetails.TooLarge);
                }

                if (!budget.TryCover(ref reserved, length))
                {
                    return new RequestBody(reader, read.Buffer, budget, reserved, ProblemDetails.Unavailable);
                }

                if (read.IsCompleted)
                {
                    return new RequestBody(reader, read.Buffer, budget, reserved, null);
                }

                reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException and not BadHttpRequestException)
        {
            budget.Release(reserved);
            return new RequestBody { IsClientGone = true };
        }
        catch
        {
            budget.Release(reserved);
            throw;
        }
    }

    /// <summary>Frees the buffers and the budget. Call it once.</summary>
    public void Release()
    {
        Reader?.AdvanceTo(Bytes.End);
        Budget?.Release(Reserved);
    }
}
