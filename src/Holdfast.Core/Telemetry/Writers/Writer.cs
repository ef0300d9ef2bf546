using System.Net;

namespace Holdfast.Telemetry.Writers;

/// <summary>How a writer reaches this process.</summary>
public enum Via : byte
{
    /// <summary>For a sum of writers that come in different ways.</summary>
    Any,
    Http,
    Redis,

    /// <summary>A link of <c>holdfast proxy</c>. The address is that of the proxy.</summary>
    Proxy,
}

/// <summary>Who has written. It has nothing that a client can choose freely.</summary>
/// <param name="Caller">The name from the access file; null if there is none.</param>
/// <param name="Address">Null on a Unix socket.</param>
/// <param name="UnixUser">The user of the process on a Unix socket, if the system tells.</param>
public readonly record struct Writer(string? Caller, Via Via, IPAddress? Address, uint? UnixUser = null)
{
    /// <summary>Stands for the writers of all callers that are not listed.</summary>
    public static Writer Rest => new() { IsRest = true };

    /// <summary>Whether it stands for several addresses that are not listed.</summary>
    public bool IsRest { get; private init; }

    /// <summary>Stands for the addresses with this caller and <see cref="Via"/> that are not listed.</summary>
    public Writer ToRest() => new(Caller, Via, Address: null) { IsRest = true };
}
