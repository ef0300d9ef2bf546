namespace Holdfast.Options;

/// <summary>What a check of the files that settings name must know about the configuration.</summary>
/// <param name="PlaceOf">Returns where a setting is written, such as <c>FILE:LINE</c>.</param>
/// <param name="OutOfReach">The settings whose files are credentials of systemd that this process cannot see.</param>
public sealed record SettingPlaces(Func<string, string> PlaceOf, IReadOnlySet<string> OutOfReach);
