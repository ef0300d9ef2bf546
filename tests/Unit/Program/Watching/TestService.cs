using System.Diagnostics.Metrics;
using Holdfast.Configuration;
using Holdfast.Frameworks;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Holdfast.Transactions;
using Holdfast.Watching;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Watching;

/// <summary>Builds the parts of an instance without its listeners.</summary>
internal static class TestService
{
    public static SessionService Create(
        SessionServiceOptions options,
        IEntryStore store,
        IMeterFactory meters,
        TimeProvider time,
        ILogger? logger = null
    )
    {
        logger ??= NullLogger.Instance;
        return TestInstance.CreateService(options, store, TestInstance.CreateHealth(store, time, logger), meters, time, logger);
    }

    public static UserWatch Watch(
        IEntryStore store,
        IMeterFactory meters,
        Action<HoldfastOptions>? configure = null,
        ulong seed = 1,
        Func<bool>? hasLeftPool = null
    )
    {
        HoldfastOptions options = new();
        configure?.Invoke(options);
        return new(
            store,
            options.Sessions,
            hasLeftPool ?? (() => false),
            Roster.Alone,
            meters,
            TimeProvider.System,
            NullLogger.Instance,
            seed
        );
    }

    /// <param name="text">As after <c>--framework</c>.</param>
    public static Action<HoldfastOptions> Naming(string text) =>
        options =>
        {
            Assert.Null(NamedFramework.Parse(text.Split(','), out var named));
            options.SessionKeys.Frameworks = named;
        };
}
