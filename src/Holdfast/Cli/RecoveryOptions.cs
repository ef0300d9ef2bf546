using System.CommandLine;
using Holdfast.Storage;

namespace Holdfast.Cli;

/// <summary>The operator's choice for a restore or a repair that cannot know all logouts.</summary>
internal sealed class RecoveryOptions
{
    private readonly Option<bool> _keep = new("--keep-sessions")
    {
        Description = "Goes on even if some logouts are unknown. Those logouts are undone.",
    };

    private readonly Option<bool> _end = new("--end-sessions")
    {
        Description = "Removes all sessions and all other keys with a TTL, so that no logout is undone.",
    };

    public RecoveryOptions(Command command)
    {
        command.Add(_keep);
        command.Add(_end);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_keep) && result.GetValue(_end))
            {
                result.AddError("Give only one of --keep-sessions and --end-sessions.");
            }
        });
    }

    public RecoveryChoice Read(ParseResult parsed) =>
        parsed.GetValue(_end) ? RecoveryChoice.EndSessions
        : parsed.GetValue(_keep) ? RecoveryChoice.KeepSessions
        : RecoveryChoice.None;
}
