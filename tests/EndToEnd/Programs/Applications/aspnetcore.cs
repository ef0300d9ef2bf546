#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
#:package Microsoft.Extensions.Caching.StackExchangeRedis@8.0.34
#:package Microsoft.AspNetCore.DataProtection.StackExchangeRedis@8.0.34

// ASP.NET Core with its key ring in the store, and with a cache package that writes sessions with a script.
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.DataProtection;
using StackExchange.Redis;

string store = $"{Environment.GetEnvironmentVariable("STORE")},connectTimeout=600000,syncTimeout=600000";
var builder = WebApplication.CreateBuilder(args);
builder
    .Services.AddDataProtection()
    .PersistKeysToStackExchangeRedis(ConnectionMultiplexer.Connect(store), "DataProtection-Keys")
    .ProtectKeysWithCertificate(X509Certificate2.CreateFromPemFile("key-ring.crt", "key-ring.key"));
builder.Services.AddStackExchangeRedisCache(options => options.Configuration = store);
builder.Services.AddSession(options => options.IOTimeout = Timeout.InfiniteTimeSpan);

var app = builder.Build();
app.UseSession();
app.MapGet("/", (HttpRequest request) => PageAsync(request, _ => { }));
app.MapPost("/login", (HttpRequest request) => PageAsync(request, session => LogIn(session, request.Form["user"].ToString())));
app.MapPost("/add", (HttpRequest request) => PageAsync(request, Add));
app.MapPost("/logout", (HttpRequest request) => PageAsync(request, session => session.Clear()));
app.Run();

static void LogIn(ISession session, string user)
{
    session.SetString("user", user);
    session.SetInt32("items", 0);
}

static void Add(ISession session) => session.SetInt32("items", session.GetInt32("items").GetValueOrDefault() + 1);

// Loads and commits explicitly, because the middleware only logs the errors of the store.
static async Task<string> PageAsync(HttpRequest request, Action<ISession> change)
{
    ISession session = request.HttpContext.Session;
    await session.LoadAsync();
    change(session);
    await session.CommitAsync();
    return session.GetString("user") is { } user ? $"Hello, {user}. Items in your cart: {session.GetInt32("items")}." : "Log in";
}
