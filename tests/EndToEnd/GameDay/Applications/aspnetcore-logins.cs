using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;

// The logins of examples/aspnetcore, with the plain pages of the other applications.
var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddAuthentication().AddCookie();
builder.Services.AddHoldfastLogins($"{builder.Configuration["STORE"]},password={builder.Configuration["STORE_PASSWORD"]}");

var app = builder.Build();
app.MapGet("/", (ClaimsPrincipal user) => Page(user.Identity?.Name));
app.MapPost("/login", async (HttpRequest request) =>
{
    // All simulated users have one name.
    var name = (await request.ReadFormAsync())["user"].ToString();
    Claim[] claims = [new(ClaimTypes.Name, name), new(ClaimTypes.NameIdentifier, request.HttpContext.TraceIdentifier)];
    await request.HttpContext.SignInAsync(new(new ClaimsIdentity(claims, "password")));
    return Page(name);
});
app.MapPost("/logout", async (HttpRequest request) =>
{
    await request.HttpContext.SignOutAsync();
    return Page(null);
});
app.Run();

static string Page(string? user) => user is null ? "Log in" : $"Hello, {user}. Items in your cart: 0.";
