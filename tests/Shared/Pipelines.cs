namespace Holdfast.Testing;

/// <summary>Sends several commands in one write.</summary>
internal static class Pipelines
{
    /// <summary>Returns their replies, without the last line end of each.</summary>
    /// <param name="commands">Spaces divide the arguments of each.</param>
    public static async Task<string[]> PipelineAsync(this RedisSocket client, params IReadOnlyList<string> commands)
    {
        // The server may stop reading until its replies are read.
        var sending = client.SendAsync(string.Concat(commands.Select(command => RedisSocket.Encode(command.Split(' ')))));
        var replies = new string[commands.Count];
        for (var index = 0; index < replies.Length; index++)
        {
            replies[index] = (await client.ReadReplyAsync())[..^2];
        }

        await sending;
        return replies;
    }
}
