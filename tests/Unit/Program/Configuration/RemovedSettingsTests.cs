using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class RemovedSettingsTests
{
    [Fact]
    public void Removed_settings_only_warn()
    {
        var configuration = Reading.Load("workload: {prefixes: [a], separator: '|'}\nevents: {path: /var/log/events, max_bytes: 1MiB}\nsession_loss: {memory_bytes: 64MiB}\ncassandra: {deletes_path: /srv/deletes}\nquota: {enforce: true, namespaces: {a: 5 writes/s}}\n", ("HOLDFAST__EVENTS__PATH", "x"), ("HOLDFAST__QUOTA__DEFAULT", "5 writes/s"), ("HOLDFAST__WORKLOAD__SEPARATOR", "|"));

        Assert.Equal(
            [
                "f.yaml:1: workload: has no effect any more",
                "f.yaml:2: events: has no effect any more",
                "f.yaml:3: session_loss.memory_bytes: has no effect any more",
                "f.yaml:4: cassandra.deletes_path: has no effect any more",
                "f.yaml:5: quota: has no effect any more",
                "HOLDFAST__EVENTS__PATH: has no effect any more",
                "HOLDFAST__QUOTA__DEFAULT: has no effect any more",
                "HOLDFAST__WORKLOAD__SEPARATOR: has no effect any more",
            ],
            configuration.Warnings);
    }
}
