using Holdfast.Acceptance.GameDay.Stores;
using static Holdfast.Acceptance.RealNodes.RunClock;

namespace Holdfast.Acceptance.GameDay;

/// <summary>What holds for the users of an event behind the proxy.</summary>
/// <param name="MayBeInDoubt">Whether a page may fail for an INDOUBT. Otherwise none may fail at all.</param>
/// <param name="ServesWithinASecond">Otherwise commands wait for longer than Rails does.</param>
internal sealed record ProxyPromise(bool MayBeInDoubt, bool ServesWithinASecond)
{
    public bool Spares(string framework) => ServesWithinASecond || framework != Framework.Named("rails").Title;
}

/// <summary>The events in which the applications use <c>holdfast proxy</c>.</summary>
internal static class ProxyEvents
{
    private const int CutSeconds = 25;

    public static IEnumerable<Event> All =>
        [
            OfOne("restart", "orderly restart", isOrderly: true),
            OfOne("crash", "`kill -9`", isOrderly: false),
            OfPackage("restart", "orderly restart", ["restart"]),
            OfPackage("crash", "`kill -9`", ["kill", "--signal=KILL"]),
            .. OfTwo("postgres", "PostgreSQL", () => new RoutedPostgres()),
            .. OfTwo("cassandra", "Cassandra", () => new LabCassandra()),
        ];

    private static Event OfOne(string name, string title, bool isOrderly) =>
        Event.Of(
            $"proxy-{name}",
            $"proxy, embedded: {title}",
            () => new ProxiedInstances(new OneDisk()),
            async store =>
            {
                var instance = store.Instances[0];
                await (isOrderly ? instance.StopAsync() : instance.KillAsync());
                await WaitAsync(isOrderly ? 0 : Event.RestartSeconds);
                await instance.StartAsync();
            }
        ) with
        {
            BehindProxy = new(MayBeInDoubt: false, ServesWithinASecond: false),
        };

    private static Event OfPackage(string name, string title, string[] command) =>
        Event.Of(
            $"proxy-package-{name}",
            $"proxy, embedded, the package: {title}",
            () => new PackagedInstance(),
            store => store.EndProcessAsync(command)
        ) with
        {
            BehindProxy = new(MayBeInDoubt: false, ServesWithinASecond: true),
        };

    private static IEnumerable<Event> OfTwo(string storageName, string storageTitle, Func<ICuttableStorage> create)
    {
        return
        [
            InTurn("stops", "stops", (instance, _, _) => AbsentAsync(instance, instance.StopAsync)),
            InTurn("dies", "dies", (instance, _, _) => AbsentAsync(instance, instance.KillAsync)),
            InTurn("freezes", $"freezes for {Event.FreezeSeconds} s", async (instance, _, _) =>
            {
                instance.Freeze();
                await WaitAsync(Event.FreezeSeconds);
                instance.Wake();
            }),
            InTurn("lost-storage", $"loses it for {CutSeconds} s", async (instance, storage, number) =>
            {
                var heal = storage.Cut(number, instance);
                await WaitAsync(CutSeconds);
                heal();
            }),
        ];

        Event InTurn(string name, string title, Func<Instance, ICuttableStorage, int, Task> suffer) =>
            Event.Of(
                $"proxy-{storageName}-{name}",
                $"proxy, {storageTitle}: each instance {title}",
                () => new ProxiedInstances(create()),
                async store =>
                {
                    foreach (var (number, instance) in store.Instances.Index())
                    {
                        await suffer(instance, (ICuttableStorage)store.Storage, number);
                        await store.WaitForReturnAsync();
                    }
                }
            ) with
            {
                BehindProxy = new(MayBeInDoubt: storageName == "cassandra" && name != "stops", ServesWithinASecond: true),
            };
    }

    private static async Task AbsentAsync(Instance instance, Func<Task> end)
    {
        await end();
        await WaitAsync(Event.AbsenceSeconds);
        await instance.StartAsync();
    }
}
