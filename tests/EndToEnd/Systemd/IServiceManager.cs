namespace Holdfast.Acceptance.Systemd;

/// <summary>Runs the program with the file <c>holdfast.yaml</c> of a folder.</summary>
internal interface IServiceManager : IAsyncDisposable
{
    /// <summary>All that the processes have written so far.</summary>
    string Log { get; }

    /// <summary>Starts the service, or lets a restart go on. Does not wait until it serves.</summary>
    Task StartAsync();

    /// <summary>Ends the process as a restart or a crash does. The next process waits for <see cref="StartAsync"/>.</summary>
    Task EndProcessAsync(bool isCrash);
}
