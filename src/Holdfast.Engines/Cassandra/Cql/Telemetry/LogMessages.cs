namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

#pragma warning disable SYSLIB1015 // Parameters without a place in the text are separate fields of the line.

/// <summary>
/// All log lines of the client. Event ids are stable. No line contains a key or a value. The request id is a separate field.
/// </summary>
internal static partial class LogMessages
{
    [LoggerMessage(300, LogLevel.Information, "{Address} {Change}")]
    public static partial void Moved(this ILogger logger, string host, string address, string change, string from, string to, string reason);

    [LoggerMessage(301, LogLevel.Warning, "{Address} gets no requests: {Evidence}")]
    public static partial void Ejected(this ILogger logger, string host, string address, string from, string to, string reason, string evidence, int replicaSet, int count, double withinSeconds, string consistency, int? required, int? alive, string? contradictedBy);

    [LoggerMessage(302, LogLevel.Warning, "{Address} still gets requests although {Evidence}: too few other nodes serve, or health.mode is observe")]
    public static partial void EjectionWithheld(this ILogger logger, string host, string address, string reason, string evidence, string consistency, int? required, int? alive, string? contradictedBy);

    [LoggerMessage(303, LogLevel.Warning, "Holdfast has no connection to {Address}: {Reason}")]
    public static partial void Troubled(this ILogger logger, string host, string address, string reason);

    [LoggerMessage(304, LogLevel.Error, "The cluster cannot serve the sessions of {UnavailableRanges} of {Ranges} replica sets, and their requests wait: too few nodes answer for {Level} ({Reason})")]
    public static partial void CircuitOpened(this ILogger logger, string level, int unavailableRanges, int ranges, string reason, string? requestId, string? traceId);

    [LoggerMessage(305, LogLevel.Information, "The cluster serves all sessions again: enough nodes answer for {Level}")]
    public static partial void CircuitsClosed(this ILogger logger, string level);

    [LoggerMessage(306, LogLevel.Information, "The cluster has {Hosts} nodes. This instance uses the {Coordinators} in data centre {DataCenter}")]
    public static partial void Topology(this ILogger logger, int hosts, int coordinators, string dataCenter, int ranges);

    [LoggerMessage(307, LogLevel.Warning, "No local data centre is configured: using {DataCenter}, as do all instances with the same cassandra.hosts. If another data centre is nearer, set cassandra.local_dc")]
    public static partial void LocalDataCenterGuessed(this ILogger logger, string dataCenter);

    [LoggerMessage(308, LogLevel.Error, "No host of the cluster is in the local data centre '{DataCenter}'; there are: {DataCenters}")]
    public static partial void LocalDataCenterEmpty(this ILogger logger, string dataCenter, string dataCenters);

    [LoggerMessage(309, LogLevel.Warning, "No coordinator is in service: {Tried}")]
    public static partial void Unreachable(this ILogger logger, string tried);

    [LoggerMessage(310, LogLevel.Warning, "{Address} has the host id {Found} instead of {Expected}: the host was replaced, and may have no data")]
    public static partial void Displaced(this ILogger logger, string address, string expected, string found);

    [LoggerMessage(330, LogLevel.Information, "{Address} was the address of host {Expected}. Host {Found} has moved there")]
    public static partial void AddressTaken(this ILogger logger, string address, string expected, string found);

    [LoggerMessage(331, LogLevel.Warning, "The cluster uses {Partitioner}, and Holdfast can compute the replicas of a key only for Murmur3Partitioner. Sessions are served, but a request may take one more hop")]
    public static partial void PartitionerUnknown(this ILogger logger, string partitioner);

    [LoggerMessage(311, LogLevel.Warning, "The contact point {Name} cannot be looked up: {Reason}")]
    public static partial void ContactPointUnknown(this ILogger logger, string name, string reason);

    [LoggerMessage(313, LogLevel.Debug, "Coordinator {Host} ({Address}) is {To}, was {From}: {Reason}")]
    public static partial void Tried(this ILogger logger, string host, string address, string from, string to, string reason);

    [LoggerMessage(314, LogLevel.Debug, "Coordinator {Host} ({Address}) still has no connection: {Reason}")]
    public static partial void StillTroubled(this ILogger logger, string host, string address, string reason);

    [LoggerMessage(315, LogLevel.Debug, "Coordinator {Address} failed an attempt at {Level}: {Result}")]
    public static partial void AttemptFailed(this ILogger logger, string address, string result, string level, string? requestId, string? traceId);

    [LoggerMessage(317, LogLevel.Error, "A task of the Cassandra client failed. The client goes on")]
    public static partial void ActionFailed(this ILogger logger, Exception failure);

    [LoggerMessage(332, LogLevel.Error, "The cluster fails writes ({Reason}): check the disks and the logs of its nodes")]
    public static partial void WritesFail(this ILogger logger, string reason);

    [LoggerMessage(318, LogLevel.Warning, "Cassandra warns that the disk of a replica is nearly full: soon it refuses writes and deletes")]
    public static partial void DiskWarned(this ILogger logger);

    [LoggerMessage(319, LogLevel.Error, "No coordinator of data centre {Lost} serves: requests go to data centre {Next}")]
    public static partial void DataCenterLost(this ILogger logger, string? lost, string? next);

    [LoggerMessage(320, LogLevel.Information, "The local data centre {DataCenter} serves again: requests go there")]
    public static partial void LocalDataCenterServes(this ILogger logger, string? dataCenter);

    [LoggerMessage(312, LogLevel.Critical, "Protection is off: no retry, no ejection, no probe, no speculative attempt. Use this only in tests")]
    public static partial void Unprotected(this ILogger logger);
}
