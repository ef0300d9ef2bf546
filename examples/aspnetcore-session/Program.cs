using System.Net;

// Sessions in Holdfast
var builder = WebApplication.CreateBuilder(args);
var sessions = builder.Configuration.GetConnectionString("sessions") ?? "127.0.0.1:6379";
builder.Services.AddStackExchangeRedisCache(options => options.Configuration = sessions);
builder.Services.AddSession();

var app = builder.Build();
app.UseSession();
app.Use(async (context, next) =>
{
    await context.Session.LoadAsync(); // fails if the store does not answer; otherwise the user would seem to be logged out
    await next();
});

// The application
app.MapGet("/", (HttpContext context) => Results.Content(
    context.Session.GetString("user") is { } user
        ? $"""
          <p>Hello, {WebUtility.HtmlEncode(user)}. Items in your cart: {context.Session.GetInt32("items")}.</p>
          <form method="post" action="/add"><button>Add an item</button></form>
          <form method="post" action="/logout"><button>Log out</button></form>
          """
        : """<form method="post" action="/login"><input name="user" required><button>Log in</button></form>""",
    "text/html"));

app.MapPost("/login", async (HttpContext context) =>
{
    IFormCollection form = await context.Request.ReadFormAsync();
    context.Session.SetString("user", form["user"].ToString());
    context.Session.SetInt32("items", 0);
    return Results.Redirect("/");
});

app.MapPost("/add", (HttpContext context) =>
{
    context.Session.SetInt32("items", (context.Session.GetInt32("items") ?? 0) + 1);
    return Results.Redirect("/");
});

app.MapPost("/logout", (HttpContext context) =>
{
    context.Session.Clear();
    return Results.Redirect("/");
});

app.Run();
