using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>The reply to HELLO. Clients need all of its entries.</summary>
internal static class HelloReply
{
    public static Reply Of(bool isResp3, long id, string mode, string role)
    {
        (string Name, Reply Value)[] entries =
        [
            ("server", Reply.String("holdfast")),
            ("version", Reply.String(ReleaseInfo.Version)),
            ("proto", Reply.Integer(isResp3 ? 3 : 2)),
            ("id", Reply.Integer(id)),
            ("mode", Reply.String(mode)),
            ("role", Reply.String(role)),
            ("modules", Reply.Array()),
        ];
        return Reply.Map([.. entries.SelectMany(entry => new[] { Reply.String(entry.Name), entry.Value })]);
    }
}
