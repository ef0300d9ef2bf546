namespace Holdfast.Acceptance.Programs;

/// <summary>A running server for Redis clients. It keeps its address and its data when it is killed.</summary>
internal interface IKillableStore : IAsyncDisposable
{
    Uri Address { get; }

    /// <summary>Sends SIGKILL, and waits for the end of the process.</summary>
    Task KillAsync();

    /// <summary>Starts the process, and waits until it serves.</summary>
    Task StartAsync();

    /// <summary>Fails if the store has refused a command in any of its runs. Most programs hide such errors.</summary>
    Task AssertNothingRefusedAsync();
}
