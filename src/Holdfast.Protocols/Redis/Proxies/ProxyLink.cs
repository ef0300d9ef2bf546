using System.Buffers;
using System.Text;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;
using Holdfast.Telemetry.Writers;
using Holdfast.Threading;

namespace Holdfast.Protocols.Redis.Proxies;

/// <summary>This folder: the instance's side of the <see cref="ProxyProtocol"/>. The rest of the server sees it as a <see cref="Dialect"/>.</summary>
/// <param name="name">The proxy has drawn it.</param>
internal sealed class ProxyLink(string name, LinkInput input, ReceiptLog receipts) : Dialect
{
    private Goodbye _goodbye = new(GoodbyeReason.Closing);

    /// <summary>What the proxy knows of its client's page. A proxy that has never said so gets no reports.</summary>
    private (bool TakesReports, SessionLoad? Load) _known;

    public string Name => name;

    public Fence Fence { get; } = new(Fence.KeyOf(name));

    /// <summary>Whether the proxy watches the instance through it. It then serves no client.</summary>
    public bool IsProbe { get; set; }

    public override Via Via => Via.Proxy;

    public override bool IsMonitor => IsProbe;

    public override bool FailsOver => true;

    public override bool HasStrictFraming => true;

    public override bool NeedsReceipts => receipts.IsOpen;

    public override bool HasCancelled => Fence.HasStoppedWrite || receipts.IsRefused;

    public override void NoteWritten(in Reply reply, bool isResp3) => receipts.NoteWritten(reply, isResp3);

    public void NoteKnown(SessionLoad? load) => _known = (true, load);

    public override void ReportLoad(SessionLoad? load, IBufferWriter<byte> output)
    {
        if (_known.TakesReports && load != _known.Load)
        {
            output.Write(LoadReport.ToPush(_known.Load = load));
        }
    }

    public override Change? ReceiptOf(IEnumerable<Reply> replies, bool isResp3, long nowMs) =>
        receipts.IsOpen ? receipts.PutOf(replies, isResp3, nowMs) : null;

    public override void NoteReceiptRefused() => receipts.IsRefused = true;

    public override bool Admits(Arguments command, ref ArrivalTime arrival) => input.Admits(command, ref arrival);

    public override bool AdmitsSkipped() => input.AdmitsNext();

    /// <summary>True if another instance might serve the command.</summary>
    public override bool TakesBack(Exception? failure) =>
        failure switch
        {
            null => false,
            CommandException error => error.Outcome == Outcome.Unavailable,
            OperationException error => error.Outcome is Outcome.Unavailable or Outcome.Damaged or Outcome.Fault,
            _ => true,
        };

    public override void HandBack(int inDoubt, in Reply error, bool isPermanent) =>
        _goodbye =
            Fence.Missed is { } needed ? new(GoodbyeReason.Late, inDoubt, needed)
            : receipts.IsRefused ? new(GoodbyeReason.NoReceipt, inDoubt)
            : new(
                isPermanent ? GoodbyeReason.Failure : GoodbyeReason.Outage,
                inDoubt,
                Error: Encoding.Latin1.GetString(error.Bytes.Span)
            );

    /// <summary>After a closed connection, the proxy would subscribe again, and hide the loss from its client.</summary>
    public override void DropSubscriber(Action abort) => _goodbye = new(GoodbyeReason.Dropped);

    public override Task EndAsync(ClientConnection connection)
    {
        connection.Output.Write(_goodbye.ToBytes());
        return connection.SendLastAsync();
    }
}
