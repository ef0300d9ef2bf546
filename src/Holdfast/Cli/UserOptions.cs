using System.CommandLine;

namespace Holdfast.Cli;

/// <summary>The options with which <c>sessions why</c> and <c>sessions end</c> name a user of Holdfast.AspNetCore.</summary>
internal sealed class UserOptions
{
    public Option<string?> User { get; } =
        new("--user")
        {
            Description = "All sessions of the user with this id, in a site with Holdfast.AspNetCore.",
            HelpName = "ID",
        };

    public Option<string?> Site { get; } =
        new("--site")
        {
            Description = "For --user, if several ASP.NET Core sites share the storage: the application name, or NAME:SCHEME.",
            HelpName = "NAME",
        };
}
