using System.CommandLine;
using Holdfast.Configuration;
using Holdfast.Storage.Systems;

namespace Holdfast.Cli;

/// <summary>Keeps the passwords of a command line out of the list of processes, which every user of the machine can read.</summary>
internal static class PasswordArguments
{
    public static void Hide(ParseResult parsed)
    {
        if (parsed.GetResult(RedisServerOption.Option) is not null)
        {
            Platform.Current.HideArgumentsAfter(RedisServerOption.Option.Name);
        }

        var ofPostgres = parsed.GetResult(SettingOption.Postgres.Option)?.Tokens ?? [];
        var urls = ofPostgres
            .Where(token => UrlPasswords.IsInDatabaseUrl(token.Value))
            .Concat(parsed.Tokens.Where(token => UrlPasswords.IsInRedisUrl(token.Value)));
        foreach (var url in urls)
        {
            Platform.Current.HideInArguments(url.Value);
        }
    }
}
