using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;

namespace Holdfast.Proxy.Relaying;

/// <summary>The errors that only a proxy has.</summary>
internal static class ProxyErrors
{
    /// <summary>No Redis error code fits. Clients repeat a command after LOADING, and phpredis treats ERR as a missing key.</summary>
    public const string InDoubt = "INDOUBT the outcome of this command is unknown: its instance has failed before it answered";

    /// <summary>For a read in a pipeline. The client may send it again.</summary>
    public const string Overtaken =
        "LOADING the instance has failed before it answered, and a repeat of this read could show a later write";

    public const string OwnCommand = "ERR this is the port of 'holdfast proxy', and not that of an instance";

    /// <summary>What an instance answers at the end of its wait.</summary>
    public static readonly string Unavailable = Errors.Of(OperationException.StorageFailed(Outcome.Unavailable)).Message;
}
