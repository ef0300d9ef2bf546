using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Holdfast.Telemetry.Logging;

/// <summary>
/// One line of Kask's log: a JSON object with <c>msg</c>, <c>appname</c>, <c>time</c>, <c>level</c>, and
/// <c>request_id</c> where there is a request, and <c>trace_id</c> where it is traced.
/// </summary>
/// <remarks>
/// Values that are not part of the message text become separate fields (<c>requestId</c> → <c>request_id</c>). Of an exception, only the
/// types and the stack are written, because its message may contain a key.
/// </remarks>
internal sealed class JsonLogFormatter(string serviceName)
{
    private const int MaxTextLength = 4096;

    /// <summary>The name of the request's id in Kestrel's log messages. The endpoint sets the id before Kestrel logs a failure.</summary>
    private const string KestrelsRequestId = "TraceIdentifier";

    public byte[] Format(LogLine line)
    {
        var json = new ArrayBufferWriter<byte>(256);
        json.Write("{\"msg\":"u8);
        WriteString(line.Text.Length <= MaxTextLength ? line.Text : line.Text[..MaxTextLength], json);
        WriteField("appname", serviceName, json);
        WriteField("time", line.At.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture), json);
        WriteField("level", Name(line.Level), json);
        var traceId = line.TraceId;
        foreach (var (name, value) in line.Values ?? [])
        {
            if (char.IsAsciiLetterLower(name[0]) && value is not null)
            {
                WriteField(JsonNamingPolicy.SnakeCaseLower.ConvertName(name), value, json);
                traceId = name == "traceId" ? null : traceId; // the id in the message has priority
            }
            else if (name == KestrelsRequestId && value is not null)
            {
                WriteField("request_id", value, json);
            }
        }

        if (traceId is not null)
        {
            WriteField("trace_id", traceId, json);
        }

        if (line.Exception is { } exception)
        {
            WriteField("exception", TypesOf(exception), json);
            WriteField("stack", exception.StackTrace ?? string.Empty, json);
        }

        json.Write("}\n"u8);
        return json.WrittenSpan.ToArray();
    }

    public static string Name(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "DEBUG",
        LogLevel.Information => "INFO",
        LogLevel.Warning => "WARNING",
        LogLevel.Error => "ERROR",
        _ => "FATAL",
    };

    private static void WriteField(string name, object value, ArrayBufferWriter<byte> json)
    {
        json.Write(","u8);
        WriteString(name, json);
        json.Write(":"u8);
        WriteString(Convert.ToString(value, CultureInfo.InvariantCulture) ?? string.Empty, json);
    }

    private static void WriteString(string text, ArrayBufferWriter<byte> json)
    {
        json.Write("\""u8);
        json.Write(GoJsonEscaping.Escape(Encoding.UTF8.GetBytes(text)));
        json.Write("\""u8);
    }

    /// <summary>Returns the types of an exception and of its inner exceptions.</summary>
    public static string TypesOf(Exception exception) =>
        exception.GetType().FullName + (exception.InnerException is { } inner ? $" <- {TypesOf(inner)}" : "");
}

/// <summary>A log message before it is formatted.</summary>
/// <param name="Values">The parameters of the message.</param>
internal readonly record struct LogLine(
    string Text,
    LogLevel Level,
    DateTimeOffset At,
    IReadOnlyList<KeyValuePair<string, object?>>? Values = null,
    Exception? Exception = null,
    string? TraceId = null);

/// <summary>Formats log lines for a person at a terminal.</summary>
internal static class TextLogFormatter
{
    public static byte[] Format(LogLine line)
    {
        // The message of an exception may contain a key. A stack has only names of the code.
        var fault = line.Exception is not { } exception ? "" : $"\n  {JsonLogFormatter.TypesOf(exception)}\n{exception.StackTrace}";
        return Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{line.At.ToLocalTime():HH:mm:ss} {JsonLogFormatter.Name(line.Level),-7} {line.Text}{fault}\n"));
    }
}
