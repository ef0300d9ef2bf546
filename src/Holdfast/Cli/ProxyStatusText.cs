using Holdfast.Proxying;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary>What <c>holdfast status</c> prints for a proxy.</summary>
internal static class ProxyStatusText
{
    public static void Write(IAnsiConsole console, ProxyStatus status)
    {
        StatusCommand.WriteHealth(console, status.Health, status.Summary);
        StatusCommand.WriteUsers(console, status.Users, isLowerBound: true);
        var width = status.Instances.Select(one => one.Address.Length + 2).Append(0).Max();
        foreach (var one in status.Instances)
        {
            var version = one.Version is null ? "" : $", version {one.Version}";
            console.WriteLine(
                Invariant(
                    $"{one.Address.PadRight(width)}{one.State} since {StatusCommand.Time(one.Since)}, clients: {one.Clients}{version}"
                )
            );
            if (one.Reason is { } reason)
            {
                console.WriteLine($"  {reason}.");
            }
        }

        var counts = status.Counts;
        console.WriteLine();
        console.WriteLine($"this proxy     {string.Join(" and ", status.Addresses)}, version {status.Version.Split('+')[0]}");
        console.WriteLine($"started        {StatusCommand.Time(status.Started)}");
        console.WriteLine(Invariant($"clients        {counts.Clients}, waiting: {counts.WaitingClients}"));
        console.WriteLine(
            Invariant(
                $"commands       {counts.Commands}, repeated: {counts.Repeated}, not served: {counts.Unavailable}, in doubt: {counts.InDoubt}"
            )
        );
        UsageText.Write(console, [.. status.Passwords, .. status.Ports]);
        if (status.Writers.Top.Count > 0)
        {
            console.WriteLine();
            console.Write(new Rows(WriterTable.Of(status.Writers, isOfProxy: true)));
        }

        StatusCommand.WriteFindings(console, status.Warnings, status.Refusals);
    }
}
