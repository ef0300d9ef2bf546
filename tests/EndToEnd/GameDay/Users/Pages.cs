namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>What a user sees.</summary>
internal static class Pages
{
    public const string LoggedIn = "ada 0";
    public const string Nobody = "nobody";

    /// <summary>After this time, a user gives up on a page.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(30);

    public static async Task<string> TryLoadAsync(this IUser user, TimeSpan? limit = null)
    {
#pragma warning disable RS0030 // the timeout belongs to the simulated user. An event that a stall has spoilt is repeated
        using CancellationTokenSource timeout = new(limit ?? Timeout, TimeProvider.System);
#pragma warning restore RS0030
        return await TryAsync(() => user.LoadAsync(timeout.Token));
    }

    /// <summary>Returns the page, or why there was none.</summary>
    public static async Task<string> TryAsync(Func<Task<string>> request)
    {
        try
        {
            return await request();
        }
        catch (OperationCanceledException)
        {
            return "timeout";
        }
        catch (HttpRequestException error)
        {
            return $"{error.HttpRequestError}";
        }
    }
}
