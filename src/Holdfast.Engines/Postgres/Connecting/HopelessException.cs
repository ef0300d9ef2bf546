namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>Work has failed, and another attempt would fail alike. The message is for an operator.</summary>
internal sealed class HopelessException(string message, Exception cause) : Exception(message, cause);
