using Holdfast.Frameworks;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Tells the alarm for lost users about the logins of Holdfast.AspNetCore. These are fields of a hash, and no keys.</summary>
internal static class LoginNotes
{
    private const int KeyOfScriptAt = 3;

    /// <summary>The package begins a login with a script that gets the name of its mark here.</summary>
    private const int MarkAt = 7;

    public static void NoteScript(Call call, Reply reply)
    {
        var words = call.Arguments;
        if (
            reply is { Kind: ReplyKind.Integer, Number: >= 0 }
            && words.Count > MarkAt
            && LoginKeys.BeginsLogin(words[KeyOfScriptAt].Span, words[MarkAt].Span)
        )
        {
            call.Server.Sessions.Users.NoteLoginBegun();
        }
    }

    /// <summary>The package ends logins with HDEL.</summary>
    public static void NoteRemoval(Call call, Reply reply)
    {
        if (reply.Kind == ReplyKind.Integer && LoginKeys.IsIndex(call.Key))
        {
            call.Server.Sessions.Users.NoteLoginsEnded(call.Key, call.Arguments.From(2), reply.Number, call.Client.Origin);
        }
    }
}
