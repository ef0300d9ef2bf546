namespace Holdfast.Engines.Postgres.Requests;

/// <summary>How the caller of a request waits.</summary>
/// <param name="Began">By <see cref="Hosts.HostWatch.Now"/>.</param>
internal readonly record struct Waiting(TimeSpan Began, TimeSpan Patience, bool CompletesInline)
{
    public TimeSpan Deadline => Began + Patience;
}
