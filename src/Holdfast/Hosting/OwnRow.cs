using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Peers;
using Holdfast.Storage;

namespace Holdfast.Hosting;

/// <summary>Describes this instance for its peers.</summary>
internal static class OwnRow
{
    private const int MaxAddresses = 6;

    /// <summary>If instances disagree in one of these, it depends on the instance what happens to a session.</summary>
    private static readonly string[] s_mustAgree =
    [
        "sessions.final_logout_prefixes",
        "sessions.frameworks",
        "sessions.history",
        "sessions.max_per_user",
        "sessions.user_attribute",
        "default_ttl",
        "redis.default_ttl",
        "redis.databases",
        "redis.page_bytes",
        "limits.max_key_bytes",
        "limits.max_value_bytes",
        "limits.max_ttl",
        "limits.client_timeout",
    ];

    /// <param name="main">Where the first listener for sessions is bound.</param>
    /// <param name="admin">Where the admin port is bound; null without one.</param>
    public static InstanceRow Create(
        HoldfastOptions options,
        EndPoint main,
        IPEndPoint? admin,
        DateTimeOffset started,
        ValueSecrets? secrets = null
    )
    {
        var scheme = options.Service.HasTlsOnListenPort ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
        var ofMain = UrlsOf(scheme, main as IPEndPoint).ToList();
        var urls = options.Admin.Only || !options.Service.ServesHttp ? UrlsOf(Uri.UriSchemeHttp, admin) : ofMain;
        return new(
            RandomNumberGenerator.GetHexString(16, lowercase: true),
            Environment.MachineName,
            ofMain.FirstOrDefault()?.GetComponents(UriComponents.HostAndPort, UriFormat.UriEscaped) ?? $"{main}",
            options.AdvertisedUrl is { } advertised ? [advertised] : [.. urls],
            BuildInfo.Version,
            started,
            DigestSettings(options)
        )
        {
            Formats =
            [
                .. InstanceRow.OwnFormats,
                .. options.Sessions.IndexesUsers ? [InstanceRow.UsersFormat] : Array.Empty<string>(),
                .. InstanceRow.FormatsOf(secrets?.Marks ?? []),
            ],
        };
    }

    /// <summary>Digests, because the storage need not learn the values.</summary>
    private static Dictionary<string, string> DigestSettings(HoldfastOptions options)
    {
        var texts = s_mustAgree.ToDictionary(path => path, path => Settings.ByPath[path].Show(options) ?? "");

        // Version 0.7 has other defaults for these two, and compares only the digests whose names it knows.
        texts["the time in sessions.final_logout"] = $"{options.FinalLogout.Time}";
        texts["the value of redis.allow_flush"] = $"{options.Redis.AllowsFlush}";
        texts["sessions.final_logout_prefixes"] = string.Join('\0', options.FinalLogout.Prefixes.Order(StringComparer.Ordinal));
        texts["sessions.frameworks"] = string.Join(
            '\0',
            options.SessionKeys.Frameworks.Select(named => $"{named}").Order(StringComparer.Ordinal)
        );
        texts["the use of redis.password or access.file"] = $"{(options.Redis.Password ?? options.AccessFile) is not null}";
        var digests = texts.ToDictionary(text => text.Key, text => InstanceRow.Digest(Encoding.UTF8.GetBytes(text.Value)));
        AddSecret(ListingSecret.Setting, ListingSecret.Read(options.ListingKeyFile, dataFolder: null));
        if (ListingSecret.ReadPrevious(options.PreviousListingKeyFile, dataFolder: null) is [_, ..] previous)
        {
            AddSecret(ListingSecret.PreviousSetting, previous);
        }

        return digests;

        void AddSecret(string setting, byte[] secret)
        {
            digests[setting] = InstanceRow.Digest(secret);
            digests[setting + InstanceRow.AsText] = InstanceRow.Digest(SecretText.Normalize(secret));
        }
    }

    private static IEnumerable<Uri> UrlsOf(string scheme, IPEndPoint? listener) =>
        listener is null ? [] : HostsOf(listener.Address).Select(host => new UriBuilder(scheme, host, listener.Port).Uri);

    /// <summary>A wildcard stands for the addresses of this machine. Loopback comes last, for peers on the same one.</summary>
    private static IEnumerable<string> HostsOf(IPAddress bound)
    {
        if (!bound.Equals(IPAddress.Any) && !bound.Equals(IPAddress.IPv6Any))
        {
            return [bound.ToString()];
        }

        try
        {
            var addresses =
                from network in NetworkInterface.GetAllNetworkInterfaces()
                where network.OperationalStatus != OperationalStatus.Down
                from unicast in network.GetIPProperties().UnicastAddresses
                let address = unicast.Address
                where !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal
                where address.AddressFamily == AddressFamily.InterNetwork || bound.AddressFamily == AddressFamily.InterNetworkV6
                select address.ToString();
            return [.. addresses.Take(MaxAddresses), IPAddress.Loopback.ToString()];
        }
        catch (NetworkInformationException)
        {
            return [Dns.GetHostName(), IPAddress.Loopback.ToString()]; // a sandbox hides the addresses
        }
    }
}
