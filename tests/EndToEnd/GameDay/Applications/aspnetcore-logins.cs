using System.Net.Sockets;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;

// The logins of examples/aspnetcore, with the plain pages of the other applications.
var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder
    .Services.AddAuthentication()
    .AddCookie(options =>
        options.Events.OnValidatePrincipal = check =>
        {
            check.ShouldRenew = check.Request.Path == "/slow";
            return Task.CompletedTask;
        }
    );
builder.Services.AddHoldfastLogins($"{builder.Configuration["STORE"]},password={builder.Configuration["STORE_PASSWORD"]}");

var app = builder.Build();
app.MapGet("/", (ClaimsPrincipal user) => Page(user.Identity?.Name));
app.MapPost("/login", async (HttpRequest request) =>
{
    // All simulated users have one name. Only with USERS_BY_NAME are they one user.
    var name = (await request.ReadFormAsync())["user"].ToString();
    var id = builder.Configuration["USERS_BY_NAME"] is null ? request.HttpContext.TraceIdentifier : name;
    Claim[] claims = [new(ClaimTypes.Name, name), new(ClaimTypes.NameIdentifier, id)];
    await request.HttpContext.SignInAsync(new(new ClaimsIdentity(claims, "password")));
    return Page(name);
});
app.MapPost("/slow", async (HttpRequest request) =>
{
    // The handler saves this login again before the response, as when a sliding expiry is due.
    using TcpClient gate = new("127.0.0.1", builder.Configuration.GetValue<int>("GATE"));
    _ = await gate.GetStream().ReadAsync(new byte[1]); // until the test hangs up
    return Page(request.HttpContext.User.Identity?.Name);
});
app.MapPost("/logout", async (HttpRequest request) =>
{
    await request.HttpContext.SignOutAsync();
    return Page(null);
});
app.Run();

static string Page(string? user) => user is null ? "Log in" : $"Hello, {user}. Items in your cart: 0.";
