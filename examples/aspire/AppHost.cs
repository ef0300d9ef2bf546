using Holdfast.Aspire;

var builder = DistributedApplication.CreateBuilder(args);

// Sessions in Holdfast
var sessions = builder.AddHoldfast("sessions");
builder
    .AddDotnetProject("web", "../aspnetcore-session/aspnetcore.csproj")
    .WithHttpEndpoint(port: 5080)
    .WithReference(sessions)
    .WaitFor(sessions);

builder.Build().Run();
