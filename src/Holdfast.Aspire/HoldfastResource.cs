using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Holdfast.Aspire;

/// <summary>A Holdfast that the app host runs as a process.</summary>
public sealed class HoldfastResource : ExecutableResource, IResourceWithConnectionString
{
    internal const string RedisName = "redis";
    internal const string HttpName = "http";
    internal const string AdminName = "admin";

    internal HoldfastResource(string name, string command, string workingDirectory)
        : base(name, command, workingDirectory)
    {
        RedisEndpoint = new EndpointReference(this, RedisName);
        HttpEndpoint = new EndpointReference(this, HttpName);
        AdminEndpoint = new EndpointReference(this, AdminName);
    }

    /// <summary>The listener for Redis clients.</summary>
    public EndpointReference RedisEndpoint { get; }

    /// <summary>The listener for HTTP clients. Sessions are below <c>/sessions/v1/</c>.</summary>
    public EndpointReference HttpEndpoint { get; }

    /// <summary>The status page, <c>/readyz</c> and <c>/metrics</c>.</summary>
    public EndpointReference AdminEndpoint { get; }

    /// <summary><c>HOST:PORT</c> of the listener for Redis clients, as StackExchange.Redis reads it.</summary>
    public ReferenceExpression ConnectionStringExpression =>
        ReferenceExpression.Create($"{RedisEndpoint.Property(EndpointProperty.HostAndPort)}");

    /// <summary>Where the sessions are; null for the default folder.</summary>
    internal StorageSetting? Storage { get; private set; }

    internal void ChooseStorage(StorageSetting storage)
    {
        if (Storage is not null && Storage.Variable != storage.Variable)
        {
            throw new DistributedApplicationException(
                $"'{Name}' can keep its sessions in one place only. Remove either WithPostgres or WithDataFolder."
            );
        }

        Storage = storage;
    }
}
