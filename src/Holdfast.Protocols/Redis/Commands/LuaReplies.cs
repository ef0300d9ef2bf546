using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Scripting;
using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Converts between replies and the values of a script, as Redis 7.0 does.</summary>
internal static class LuaReplies
{
    public static LuaValue ToLua(in Reply reply, ScriptRun run)
    {
        run.Meter.Step();
        return reply.Kind switch
        {
            ReplyKind.Null or ReplyKind.NullArray => run.IsResp3 ? LuaValue.Nil : false,
            ReplyKind.Integer => reply.Number,
            ReplyKind.Double when run.IsResp3 => LuaValues.TableWith("double", Scores.Parse(reply.Bytes.Span)!.Value),
            ReplyKind.String or ReplyKind.Double => LuaValues.Decode(reply.Bytes.Span, run.Meter),
            ReplyKind.Status => LuaValues.TableWith("ok", LuaValues.Decode(reply.Bytes.Span, run.Meter)),
            ReplyKind.Error => LuaValues.TableWith("err", LuaValues.Decode(reply.Bytes.Span, run.Meter)),
            ReplyKind.Map when run.IsResp3 => LuaValues.TableWith("map", ToTable(reply, run, Shape.Map)),
            ReplyKind.Set when run.IsResp3 => LuaValues.TableWith("set", ToTable(reply, run, Shape.Set)),
            _ => ToTable(reply, run, Shape.Array),
        };
    }

    public static Reply ToReply(LuaValue value, ScriptRun run, int depth = 0)
    {
        run.Meter.Step();
        return value.Type switch
        {
            LuaValueType.String => Reply.String(LuaValues.Encode(value.Read<string>(), run.Meter)),
            LuaValueType.Number => Reply.Integer(Numbers.Truncate(value.Read<double>())),
            LuaValueType.Boolean when run.IsResp3 => Reply.Boolean(value.ToBoolean()),
            LuaValueType.Boolean when value.ToBoolean() => Reply.Integer(1),
            LuaValueType.Table when depth == ScriptLimits.Depth => throw ScriptLimits.TooDeep(),
            LuaValueType.Table => FromTable(value.Read<LuaTable>(), run, depth + 1),
            _ => Reply.Null,
        };
    }

    /// <summary>The reply for an error that the script did not catch.</summary>
    public static Reply ToReply(ScriptError error, Script script)
    {
        var text = error.Value.AsTable() is { } table
            ? table["err"].ToText() ?? "ERR unknown error"
            : $"ERR {error.Value.ToText() ?? error.Value.ToString().ToLowerInvariant()}";
        return Reply.Error(error.Position is { } at ? $"{text} script: {script.Digest}, on {at.Chunk}:{at.Line}." : text);
    }

    private static LuaTable ToTable(in Reply reply, ScriptRun run, Shape shape)
    {
        var items = reply.Items;
        LuaTable table = new(shape == Shape.Array ? items.Length : 0, 0);
        for (var index = 0; index < items.Length; index++)
        {
            var item = ToLua(items[index], run);
            if (shape == Shape.Array)
            {
                table[index + 1] = item;
            }
            else
            {
                table[item] = shape == Shape.Set ? true : ToLua(items[++index], run);
            }
        }

        return table;
    }

    private static Reply FromTable(LuaTable table, ScriptRun run, int depth)
    {
        if (FromField(table, run) is { } simple)
        {
            return simple;
        }

        List<Reply> items = [];
        var map = table["map"].AsTable();
        if ((map ?? table["set"].AsTable()) is { } members)
        {
            run.Meter.Step(members.GetArraySpan().Length);
            foreach (var (key, value) in members)
            {
                items.Add(ToReply(key, run, depth));
                if (map is not null)
                {
                    items.Add(ToReply(value, run, depth));
                }
            }

            return map is null ? Reply.Set([.. items]) : Reply.Map([.. items]);
        }

        while (table.TryGetValue(items.Count + 1, out var item))
        {
            items.Add(ToReply(item, run, depth));
        }

        return Reply.Array([.. items]);
    }

    /// <summary>Returns null for a table that stands for several values.</summary>
    private static Reply? FromField(LuaTable table, ScriptRun run)
    {
        if (table["err"].AsString() is { } error)
        {
            return Text(ReplyKind.Error, error, run);
        }

        if (table["ok"].AsString() is { } status)
        {
            return Text(ReplyKind.Status, status, run);
        }

        if (table["double"] is { Type: LuaValueType.Number } number)
        {
            return Text(ReplyKind.Double, Numbers.ToText(number.Read<double>(), 17), run);
        }

        if (table["big_number"].AsString() is { } digits)
        {
            return Text(ReplyKind.BigNumber, digits.Replace('\r', ' ').Replace('\n', ' '), run);
        }

        var verbatim = table["verbatim_string"].AsTable();
        return verbatim?["format"].AsString() is { } format && verbatim["string"].AsString() is { } text
            ? Text(ReplyKind.Verbatim, $"{format.PadRight(3)[..3]}:{text}", run)
            : null;
    }

    private static Reply Text(ReplyKind kind, string text, ScriptRun run) => Reply.Text(kind, LuaValues.Encode(text, run.Meter));

    private enum Shape
    {
        Array,
        Map,
        Set,
    }
}
