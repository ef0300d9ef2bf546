using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy;

/// <summary>The log lines of a proxy.</summary>
public static partial class ProxyLog
{
    public static void InstanceChanged(this ILogger logger, InstanceState state, InstanceStatus view)
    {
        var level = state switch
        {
            InstanceState.Refused => LogLevel.Error,
            InstanceState.Ejected or InstanceState.NoStorage or InstanceState.Silent or InstanceState.Down => LogLevel.Warning,
            _ => LogLevel.Information,
        };
        logger.InstanceChanged(level, view.Address, view.State, view.Reason ?? "it gets commands");
    }

#pragma warning disable SYSLIB1015 // A parameter that is not in the text becomes a separate field.
    [LoggerMessage(1200, LogLevel.Information, "The proxy serves Redis clients on {Address}, from the instances at {Instances}")]
    public static partial void Proxying(this ILogger logger, string address, string instances, string addresses);
#pragma warning restore SYSLIB1015

    [LoggerMessage(1202, LogLevel.Information, "The instance {Address} has left its name or proxy.to, and gets no more commands")]
    public static partial void InstanceRemoved(this ILogger logger, InstanceAddress address);

    [LoggerMessage(1208, LogLevel.Information, "proxy.to is now {Instances}")]
    public static partial void InstancesReplaced(this ILogger logger, string instances);

    [LoggerMessage(1203, LogLevel.Warning, "{Warning}")]
    public static partial void ProxyWarning(this ILogger logger, string warning);

    [LoggerMessage(
        1204,
        LogLevel.Warning,
        "{Command} has got INDOUBT: its instance has failed before it answered, and a repeat could be wrong. Find out why the instance has failed"
    )]
    public static partial void CommandInDoubt(this ILogger logger, string command);

    [LoggerMessage(
        1205,
        LogLevel.Error,
        "{Command} has got an error, because no instance could serve it. 'holdfast status --proxy' shows why"
    )]
    public static partial void CommandNotServed(this ILogger logger, string command);

    [LoggerMessage(
        1206,
        LogLevel.Warning,
        "{Command} has got LOADING: its instance has failed before it answered, and a repeat could show a later write of its pipeline. Find out why the instance has failed"
    )]
    public static partial void ReadOvertaken(this ILogger logger, string command);

    [LoggerMessage(
        1207,
        LogLevel.Error,
        "More than {Count} failed writes wait to be stopped. The others can still take effect if their instance goes on. Restart an instance that hangs"
    )]
    public static partial void TooManyAbandonedWrites(this ILogger logger, int count);

    [LoggerMessage(EventId = 1201, Message = "The state of the instance {Address} is {State}: {Reason}")]
    private static partial void InstanceChanged(this ILogger logger, LogLevel level, string address, string state, string reason);
}
