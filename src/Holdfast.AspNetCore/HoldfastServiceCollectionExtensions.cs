using Holdfast.AspNetCore;
using Holdfast.AspNetCore.Cookies;
using Holdfast.AspNetCore.Session;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.Session;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

#pragma warning disable IDE0130 // A site needs no 'using' for this namespace.
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Connects a site to Holdfast.</summary>
public static class HoldfastServiceCollectionExtensions
{
    /// <summary>Keeps the tickets of a cookie scheme in Holdfast, and adds the service <see cref="Logins"/>.</summary>
    /// <param name="services">The services of the site.</param>
    /// <param name="connection">A connection string of StackExchange.Redis, such as <c>127.0.0.1:6379,password=secret</c>, or a <c>redis://</c> URL.</param>
    /// <param name="configure">Chooses another scheme, or ends the takeover of old cookies.</param>
    public static IServiceCollection AddHoldfastLogins(
        this IServiceCollection services,
        string connection,
        Action<LoginOptions>? configure = null
    )
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connection);
        LoginOptions options = new();
        configure?.Invoke(options);

        services.AddHttpContextAccessor().AddAuthentication();
        LabellingService.Register(services, SetupOf);
        services.AddKeyedSingleton(options, (provider, _) => new CookieSetup(options, connection, provider));
        services.PostConfigure<AuthenticationOptions>(schemes => CookieSetup.ReplaceHandler(schemes, options));
        services.AddSingleton(SetupOf).TryAddSingleton<HandlerOptions>();
        services
            .AddOptions<HubOptions>()
            .Configure<IServiceProvider>((hubs, provider) => hubs.AddFilter(new HubWatch(SetupOf(provider))));
        services.AddSingleton<IHostedService>(provider => SetupOf(provider).CreateStartCheck());
        services.AddScoped<CircuitHandler>(provider =>
            ActivatorUtilities.CreateInstance<TabWatch>(provider, SetupOf(provider).Store)
        );
        if (options.Scheme is { } scheme)
        {
            services.AddKeyedSingleton(scheme, (provider, _) => new Logins(SetupOf(provider)));
        }
        else
        {
            services.AddSingleton(provider => new Logins(SetupOf(provider)));
        }

        return services;

        CookieSetup SetupOf(IServiceProvider provider) => provider.GetRequiredKeyedService<CookieSetup>(options);
    }

    /// <summary>Keeps <c>ISession</c> in Holdfast. <c>Clear</c> is then a logout that no slow page undoes. The site still calls <c>UseSession</c>.</summary>
    /// <param name="services">The services of the site.</param>
    /// <param name="connection">A connection string of StackExchange.Redis, or a <c>redis://</c> URL.</param>
    /// <param name="keyPrefix">The <c>InstanceName</c> of the Redis cache that has stored the sessions so far.</param>
    public static IServiceCollection AddHoldfastSession(
        this IServiceCollection services,
        string connection,
        string keyPrefix = ""
    )
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connection);
        services.AddSession().AddHttpContextAccessor();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<Connection>(provider, connection, keyPrefix));
        services.AddSingleton<IHostedService>(provider => new StartCheck(
            provider.GetRequiredService<Connection>(),
            provider.GetRequiredService<IOptions<SessionOptions>>().Value.IdleTimeout
        ));
        return services.Replace(
            ServiceDescriptor.Singleton<ISessionStore>(provider =>
                ActivatorUtilities.CreateInstance<SessionStore>(provider, keyPrefix)
            )
        );
    }
}
