namespace Holdfast.Observing;

/// <summary>An alarm: many users have lost their sessions at once.</summary>
/// <param name="Cause">The label <c>cause</c> of <c>holdfast_users_lost</c>.</param>
/// <param name="Summary">Sentences with the number of users, the likely cause and the remedy.</param>
/// <param name="IsActive">False once no more users were lost for five minutes.</param>
public sealed record UserLoss(string Cause, string Summary, DateTimeOffset Since, bool IsActive)
{
    /// <summary>This cause is only inferred from silence, so its alert is a ticket.</summary>
    public const string Inferred = "changed_cookies";
}
