using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Holdfast.SideBySide.Restarts;

/// <summary>A blocking connection for commands whose arguments and replies are text without line breaks.</summary>
internal sealed class BlockingRedis : IDisposable
{
    private const int TimeoutMs = 60_000;

    private readonly NetworkStream _stream;
    private readonly StreamReader _replies;

    public BlockingRedis(int port)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            ReceiveTimeout = TimeoutMs,
        };
        try
        {
            socket.Connect(IPAddress.Loopback, port);
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            throw new InvalidOperationException($"the port did not stay open: {failure.Message}", failure);
        }

        _stream = new NetworkStream(socket, ownsSocket: true);
        _replies = new StreamReader(_stream, Encoding.ASCII);
    }

    /// <summary>Sends the commands in one pipeline. Each must have the expected reply.</summary>
    /// <param name="expected">The last line of a reply.</param>
    /// <exception cref="IOException">The server closed the connection.</exception>
    public void Run(string expected, params IReadOnlyList<string[]> commands)
    {
        Send(commands);
        foreach (var command in commands)
        {
            var line = ReadLine();
            if ((line is ['$', not '-', ..] ? ReadLine() : line) != expected)
            {
                throw new InvalidOperationException($"{command[0]} got the reply {line}");
            }
        }
    }

    /// <summary>Sends a command whose reply must be neither an error, nor null, nor empty.</summary>
    public void Ask(string[] command)
    {
        Send([command]);
        for (var replies = 1; replies > 0; replies--)
        {
            switch (ReadLine())
            {
                case (['-', ..] or [_, '-', ..] or "*0") and var line:
                    throw new InvalidOperationException($"{command[0]} got the reply {line}");
                case ['*', .. var count]:
                    replies += int.Parse(count, CultureInfo.InvariantCulture);
                    break;
                case ['$', ..]:
                    ReadLine();
                    break;
            }
        }
    }

    /// <summary>Sends a command, and returns the number that its reply is, or the number of its elements.</summary>
    public int Count(string[] command)
    {
        Send([command]);
        return ReadReply();

        int ReadReply()
        {
            var line = ReadLine();
            var number = line[0] is '*' or '$' or ':'
                ? int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture)
                : throw new InvalidOperationException($"{command[0]} got the reply {line}");
            for (var element = 0; line[0] == '*' && element < number; element++)
            {
                ReadReply();
            }

            _ = line[0] == '$' && number >= 0 ? ReadLine() : null;
            return number;
        }
    }

    public void Subscribe(string channel)
    {
        Send([
            ["SUBSCRIBE", channel],
        ]);
        ReadUntil(":1", lines: 6);
    }

    /// <summary>Waits for the next message, which must have this text.</summary>
    public void Hear(string text) => ReadUntil(text, lines: 7);

    public void Dispose()
    {
        _replies.Dispose();
        _stream.Dispose();
    }

    private void Send(IReadOnlyList<string[]> commands)
    {
        StringBuilder text = new();
        foreach (var command in commands)
        {
            text.Append(CultureInfo.InvariantCulture, $"*{command.Length}\r\n");
            Array.ForEach(command, word => text.Append(CultureInfo.InvariantCulture, $"${word.Length}\r\n{word}\r\n"));
        }

        _stream.Write(Encoding.ASCII.GetBytes(text.ToString()));
    }

    private void ReadUntil(string last, int lines)
    {
        string[] read = [.. Enumerable.Range(0, lines).Select(_ => ReadLine())];
        if (read[^1] != last)
        {
            throw new InvalidOperationException($"a subscriber got {string.Join(' ', read)}");
        }
    }

    private string ReadLine() => _replies.ReadLine() ?? throw new EndOfStreamException();
}
