using Holdfast.Acceptance.GameDay.Users;
using Holdfast.Admin;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>The servers behind the applications during one event.</summary>
internal interface IStore : IAsyncDisposable
{
    Uri Redis { get; }

    /// <summary>Where HTTP clients find sessions; null for the real Redis, and behind a proxy.</summary>
    Uri? Sessions { get; }

    /// <summary>The real Redis has none.</summary>
    Instance[] Instances => [];

    /// <summary>The admin port of each instance.</summary>
    Uri[] Admins => [.. Instances.Select(instance => instance.Process.Admin)];

    /// <summary>In front of the applications. By default nobody can reach it to take a web server out of use.</summary>
    LoadBalancer Balancer => new();

    Task StartAsync();

    Task<StatusView[]> ReadStatusesAsync() => Task.WhenAll(Admins.Select(Instance.ReadStatusAsync));

    /// <summary>Runs when the users have logged in, and so the applications have connected.</summary>
    Task AfterLoginsAsync() => Task.CompletedTask;

    /// <summary>Null without a proxy.</summary>
    Task<ProxyCounts?> ReadProxyAsync() => Task.FromResult<ProxyCounts?>(null);
}
