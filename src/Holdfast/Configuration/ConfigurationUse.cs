namespace Holdfast.Configuration;

/// <summary>
/// What a command needs the configuration for. Each use needs all that the earlier ones need. A file can lack a setting that the
/// operator gives to <c>serve</c> as a flag. Other commands have no such flags, so they check only the settings that they use.
/// </summary>
internal enum ConfigurationUse
{
    /// <summary>Every line must be understood, because a misspelled one could lead the command to another server.</summary>
    FindServer,

    /// <summary>The secrets must be readable, and the settings of the storage must fit together.</summary>
    OpenStorage,

    /// <summary>All settings must fit together.</summary>
    Serve,
}
