namespace Holdfast.Proxy.Instances;

/// <summary>Decides which of several equally healthy instances gets the next client. This class does no I/O.</summary>
/// <remarks>
/// The commands of one instance share a send on its trunk, and a statement in PostgreSQL. Those cost far more than a command. So a proxy
/// fills one instance before it uses the next. Each proxy draws its own order, so that many proxies still use all instances.
/// </remarks>
internal static class Placement
{
    /// <summary>From this many clients on, the batches of an instance are large enough.</summary>
    public const int FullAt = 64;

    /// <summary>The instance with the lowest rank gets the client.</summary>
    /// <param name="takesTrunks">If not, each client has a connection of its own, and the clients are spread evenly.</param>
    /// <param name="lot">The random number that this proxy has for the instance.</param>
    public static int RankOf(int clients, bool takesTrunks, int lot) =>
        takesTrunks && clients < FullAt ? lot | int.MinValue : clients;
}
