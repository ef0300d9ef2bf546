namespace Holdfast.Proxy.Instances;

/// <summary>Keeps one instance without the password from opening the whole site. It does no I/O.</summary>
/// <remarks>
/// The last report of an instance still counts while that instance is down. Otherwise its crash would open the site. The passwords themselves
/// are not compared, so an operator can change them one instance at a time.
/// </remarks>
internal static class LoginChoice
{
    /// <summary>Call this after <see cref="StorageChoice.Judge"/>.</summary>
    /// <param name="now">The time since the start of the proxy.</param>
    /// <param name="needsPassword">True if the proxy may use no instance that serves it without a login.</param>
    public static void Judge(IReadOnlyList<InstanceHealth> all, TimeSpan now, bool needsPassword)
    {
        var withLogin = all.Where(one =>
                one is { Report.NeedsLogin: true, Membership.Verdict: not (StorageMatch.OtherStorage or StorageMatch.Copy) }
            )
            .ToList();
        var canTakeOver = withLogin.Exists(one => one.Membership.Verdict != StorageMatch.Pending && one.IsWell(now));
        var awaitsAnswers = now < StorageChoice.FirstAnswers && all.Any(one => one is { Report: null, Problem: null });
        foreach (var one in all)
        {
            one.Membership.Login = one switch
            {
                { Report: null } => LoginVerdict.Pending,
                { Report.NeedsLogin: true } => LoginVerdict.NeedsLogin,
                _ when needsPassword => LoginVerdict.Exposed,

                // The operator is adding a password. The site was open until now, and must not go down meanwhile.
                { Membership.Login: LoginVerdict.Open } when !canTakeOver => LoginVerdict.Open,
                _ when withLogin.Count > 0 => LoginVerdict.TooOpen,
                _ => awaitsAnswers ? LoginVerdict.Pending : LoginVerdict.Open,
            };
        }
    }
}
