namespace Holdfast.Testing.Ordering;

internal enum Form
{
    Command,
    Transaction,

    /// <summary>A script that replies 0 if the first command returns nil. Otherwise the script runs all commands, and replies 1.</summary>
    Script,
}

/// <summary>One command, transaction or script. Keys are the words that begin with a colon.</summary>
internal sealed class Request
{
    private readonly string _text;

    /// <param name="text">Such as "GET :a", "MULTI GET :a, DEL :a" or "IF GET :a, DEL :a".</param>
    public Request(string text)
    {
        _text = text;
        (Form, var body) = text.Split(' ', 2) switch
        {
            ["MULTI", var rest] => (Form.Transaction, rest),
            ["IF", var rest] => (Form.Script, rest),
            _ => (Form.Command, text),
        };
        Commands = [.. body.Split(", ").Select(command => command.Split(' '))];
        Keys = [.. Commands.SelectMany(command => command).Where(word => word[0] == ':').Distinct()];
    }

    public Form Form { get; }

    public string[][] Commands { get; }

    public string[] Keys { get; }

    public bool Flushes => Array.Exists(Commands, command => command[0] == "FLUSHDB");

    /// <summary>Whether docs/internals/design/receipts.md allows the proxy to apply it twice.</summary>
    public bool IsRepeatable => Form == Form.Command && Commands[0] is ["SET" or "MSET" or "HSET", .., not "NX"];

    /// <summary>The commands that a client sends. The reply to the last one is the request's.</summary>
    public string[][] OnWire =>
        Form switch
        {
            Form.Transaction =>
            [
                ["MULTI"],
                .. Commands,
                ["EXEC"],
            ],
            Form.Script =>
            [
                [
                    "EVAL",
                    $"if not {InLua(Commands[0])} then return 0 end {string.Join(' ', Commands[1..].Select(InLua))} return 1",
                    "0",
                ],
            ],
            _ => Commands,
        };

    public bool SharesKeyWith(Request other) => Flushes || other.Flushes || Keys.Intersect(other.Keys).Any();

    /// <summary>Whether it leaves a session under the key, without a look at the key first.</summary>
    public bool Saves(string key) =>
        CommandsOf(key).SkipWhile(command => command[0] == "DEL").FirstOrDefault() is ["SET" or "MSET" or "HSET", .., not "NX"]
        && !Deletes(key);

    public bool Deletes(string key) => Commands[^1] is ["FLUSHDB"] || CommandsOf(key).LastOrDefault() is ["DEL" or "GETDEL", ..];

    public override string ToString() => _text;

    private static string InLua(string[] command) => $"redis.call('{string.Join("','", command)}')";

    private IEnumerable<string[]> CommandsOf(string key) => Commands.Where(command => command.Contains(key));
}
