namespace Holdfast.Configuration;

/// <summary>
/// What a command needs the configuration for. Each use needs all that the earlier ones need. Only <c>serve</c> has the flags that can
/// complete a file, so the other commands must not refuse a file for what they do not use.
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
