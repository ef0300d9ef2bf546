using Shop.Components;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddAuthentication().AddCookie(options => options.LoginPath = "/login");

// Sessions in Holdfast
builder.Services.AddHoldfastLogins(builder.Configuration.GetConnectionString("sessions") ?? "127.0.0.1:6379");

// The application
builder.Services.AddAuthorization();
builder.Services.AddCascadingAuthenticationState();
builder.Services.AddRazorComponents().AddInteractiveServerComponents();

var app = builder.Build();
app.UseAuthentication();
app.UseAuthorization();
app.UseAntiforgery();
app.MapStaticAssets().ShortCircuit(); // a file needs no login, and so no request to Holdfast
app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
app.Run();
