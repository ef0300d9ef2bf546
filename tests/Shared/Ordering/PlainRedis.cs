using System.Globalization;

namespace Holdfast.Testing.Ordering;

/// <summary>A Redis that runs one request at a time. No key expires or changes its type. Replies have spaces in place of line ends.</summary>
internal sealed class PlainRedis
{
    private const string Nil = "$-1";

    /// <summary>A string is a hash with one field that has no name.</summary>
    private Dictionary<(string Key, string Field), string> _values = [];

    /// <summary>Maps a key to the client whose save has undone its logout. Only that client may read the key.</summary>
    private Dictionary<string, int> _undone = [];

    public PlainRedis Copy() => new() { _values = new(_values), _undone = new(_undone) };

    /// <summary>Returns null if the request would use an undone logout of another client. Only a delete or the next such save may.</summary>
    /// <param name="undoes">The keys whose logouts the request undoes.</param>
    public string? Run(Request request, int client, string[] undoes)
    {
        var used = request.Commands.Where(command => command[0] != "DEL").SelectMany(command => command).Except(undoes);
        var skips = request.Form == Form.Script && Copy().Run(request) == ":0";
        if ((skips ? request.Commands[0] : used).Any(word => _undone.GetValueOrDefault(word, client) != client))
        {
            return null;
        }

        var reply = Run(request);
        Array.ForEach(skips ? [] : undoes, key => _undone[key] = client);
        return reply;
    }

    public override string ToString() =>
        string.Join(
            ' ',
            _values.Select(pair => $"{pair}").Concat(_undone.Select(pair => $"{pair}")).Order(StringComparer.Ordinal)
        );

    private string Run(Request request)
    {
        var first = Run(request.Commands[0]);
        if (request.Form == Form.Script && first == Nil)
        {
            return ":0";
        }

        string[] replies = [first, .. request.Commands[1..].Select(Run)];
        return request.Form switch
        {
            Form.Script => ":1",
            Form.Transaction => $"*{replies.Length} {string.Join(' ', replies)}",
            _ => first,
        };
    }

    private string Run(string[] command)
    {
        switch (command)
        {
            case ["GET", var key]:
                return Read(key, "");
            case ["HGET", var key, var field]:
                return Read(key, field);
            case ["EXPIRE", var key, _]:
                return _values.Keys.Any(place => place.Key == key) ? ":1" : ":0";
            case ["SET", var key, var value, "NX"]:
                return _values.TryAdd((key, ""), value) ? "+OK" : Nil;
            case ["SET" or "MSET", .. var pairs]:
                foreach (var pair in pairs.Chunk(2))
                {
                    _values[(pair[0], "")] = pair[1];
                }

                return "+OK";
            case ["HSET", var key, var field, var value]:
                var isNew = !_values.ContainsKey((key, field));
                _values[(key, field)] = value;
                return isNew ? ":1" : ":0";
            case ["INCR", var key]:
                var count = long.Parse(_values.GetValueOrDefault((key, ""), "0"), CultureInfo.InvariantCulture) + 1;
                _values[(key, "")] = $"{count}";
                return $":{count}";
            case ["GETDEL", var key]:
                var found = Read(key, "");
                Delete(key);
                return found;
            case ["DEL", .. var keys]:
                return $":{keys.Count(Delete)}";
            case ["FLUSHDB"]:
                _values.Clear();
                _undone.Clear();
                return "+OK";
            default:
                throw new NotSupportedException(command[0]);
        }
    }

    private string Read(string key, string field) =>
        _values.TryGetValue((key, field), out var value) ? $"${value.Length} {value}" : Nil;

    private bool Delete(string key)
    {
        var places = _values.Keys.Where(place => place.Key == key).ToList();
        places.ForEach(place => _values.Remove(place));
        _undone.Remove(key);
        return places.Count > 0;
    }
}
