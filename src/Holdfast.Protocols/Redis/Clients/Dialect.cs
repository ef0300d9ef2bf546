using System.Buffers;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Telemetry.Writers;
using Holdfast.Threading;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>The points at which a connection may depart from the Redis protocol. This class departs at none.</summary>
/// <remarks>The folder <c>Proxies</c> has the one other dialect.</remarks>
public class Dialect
{
    public static Dialect Plain { get; } = new();

    public virtual Via Via => Via.Redis;

    /// <summary>Whether the connection only watches the instance. It is not listed as a client, and stays while the instance is out of the pool.</summary>
    public virtual bool IsMonitor => false;

    /// <summary>Whether the other side sends unanswered commands to another instance. The connection may then end before any command.</summary>
    public virtual bool FailsOver => false;

    /// <summary>Whether each command has exactly one reply, and messages are push messages in both versions of the protocol.</summary>
    public virtual bool HasStrictFraming => false;

    /// <summary>Whether each commit must also store the replies so far.</summary>
    public virtual bool NeedsReceipts => false;

    /// <summary>Whether a demand of the other side has stopped a write. That is no error of this instance.</summary>
    public virtual bool HasCancelled => false;

    /// <summary>Call this once for each reply, in their order.</summary>
    public virtual void NoteWritten(in Reply reply, bool isResp3) { }

    /// <summary>Call this before the replies of each batch, with the session that the connection has found last.</summary>
    public virtual void ReportLoad(SessionLoad? load, IBufferWriter<byte> output) { }

    /// <summary>The put that must go with the commit of the next commands; null for none.</summary>
    public virtual Change? ReceiptOf(IEnumerable<Reply> replies, bool isResp3, long nowMs) => null;

    /// <summary>Notes that the store cannot take that put. A <see cref="HandBack"/> follows.</summary>
    public virtual void NoteReceiptRefused() { }

    /// <summary>Call this once for each command, in their order. Returns false if the command must neither run nor get a reply.</summary>
    /// <param name="arrival">That of its receive. It becomes earlier if the command has reached Holdfast earlier.</param>
    public virtual bool Admits(Arguments command, ref ArrivalTime arrival) => true;

    /// <summary>As <see cref="Admits"/>, for a command that the reader has skipped for its size.</summary>
    public virtual bool AdmitsSkipped() => true;

    /// <summary>Whether a command with this failure, and all behind it, get <see cref="HandBack"/> in place of replies.</summary>
    public virtual bool TakesBack(Exception? failure) => false;

    /// <summary>Leaves the unanswered commands to the other side. The caller ends the connection.</summary>
    /// <param name="inDoubt">The number of them, from the first on, that may have taken effect.</param>
    /// <param name="error">The reply that the first one would get.</param>
    /// <param name="isPermanent">Whether waiting would not help.</param>
    public virtual void HandBack(int inDoubt, in Reply error, bool isPermanent) { }

    /// <summary>Lets a subscriber know that it has missed messages. Any thread may call it.</summary>
    public virtual void DropSubscriber(Action abort) => _ = Task.Run(abort); // the caller may be delivering to others

    /// <summary>Call this after the last reply.</summary>
    /// <exception cref="IOException">The other side is gone.</exception>
    public virtual Task EndAsync(ClientConnection connection) => Task.CompletedTask;
}
