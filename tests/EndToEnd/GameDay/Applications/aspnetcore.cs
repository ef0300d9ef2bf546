#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
#:property ThreadPoolMinThreads=32
#:package Microsoft.Extensions.Caching.StackExchangeRedis@11.0.0

using System.Net.Sockets;

// ASP.NET Core with its session middleware on its Redis cache, and the defaults of both. A page that waits holds a thread.
var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddStackExchangeRedisCache(options =>
    options.Configuration = $"{builder.Configuration["STORE"]},password={builder.Configuration["STORE_PASSWORD"]}"
);
builder.Services.AddSession();

var app = builder.Build();
app.UseSession();
app.MapGet("/", (HttpContext context) => Page(context.Session));
app.MapPost("/login", (HttpContext context) =>
{
    context.Session.SetString("user", context.Request.Form["user"].ToString());
    return Page(context.Session);
});
app.MapPost("/slow", async (HttpRequest request) =>
{
    request.HttpContext.Session.SetString("slow", "yes");
    using TcpClient gate = new("127.0.0.1", builder.Configuration.GetValue<int>("GATE"));
    _ = await gate.GetStream().ReadAsync(new byte[1]); // until the test hangs up
    return Page(request.HttpContext.Session);
});
app.MapPost("/logout", (HttpContext context) =>
{
    context.Session.Clear();
    return Page(context.Session);
});
app.Run();

static string Page(ISession session) =>
    session.GetString("user") is { } user ? $"Hello, {user}. Items in your cart: 0." : "Log in";
