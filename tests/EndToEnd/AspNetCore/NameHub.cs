using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;

namespace Holdfast.Acceptance.AspNetCore;

internal sealed class NameHub : Hub
{
    [Authorize]
    public string? Name() => Context.User?.Identity?.Name;
}
