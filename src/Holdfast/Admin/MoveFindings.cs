using Holdfast.Engines;
using Holdfast.Move;
using Holdfast.Sessions;

namespace Holdfast.Admin;

/// <summary>Adds a move to the status. While it lasts, a healthy engine does not mean that sessions are served.</summary>
internal static class MoveFindings
{
    public static StatusView AddTo(StatusView status, MoveView move, StoreHealth health)
    {
        if (!move.IsShown)
        {
            return status;
        }

        status = status with { Move = move, Warnings = [.. status.Warnings, .. move.ListFindings()] };
        if (health.IsHealthy || status.Health == StatusHealth.Unavailable)
        {
            return status;
        }

        return health.CanRead
            ? status with
            {
                Health = StatusHealth.Degraded,
                Summary = $"Only sessions that are copied can be read: {health.Reason}.",
            }
            : status with
            {
                Health = StatusHealth.Unavailable,
                Summary = EngineStatus.Of(health).Summary,
            };
    }
}
