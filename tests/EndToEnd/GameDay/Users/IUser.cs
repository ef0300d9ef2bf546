namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>Somebody with a session. Each request returns one of the <see cref="Pages"/>, or the status of an error.</summary>
internal interface IUser : IDisposable
{
    Task<string> LogInAsync();

    Task<string> LoadAsync(CancellationToken timeout);

    Task<string> LogOutAsync();

    /// <summary>Another user with the session id that this one has now.</summary>
    IUser Copy();
}
