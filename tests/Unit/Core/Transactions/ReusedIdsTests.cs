using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Xunit;

namespace Holdfast.Tests.Transactions;

public sealed class ReusedIdsTests
{
    [Theory]
    [InlineData(1, 0.9, 1)]
    [InlineData(50, 0, 0.05)]
    public void One_of_three_instances_sees_the_share_of_the_whole_site(int everyNth, double least, double most)
    {
        ReusedIds[] instances = [new(), new(), new()];
        for (var user = 0; user < 3000; user++)
        {
            SessionKey key = new(System.Text.Encoding.UTF8.GetBytes($"sess:{user}"));
            instances[user % 3].NoteLogout(key, nowMs: user);
            if (user % everyNth == 0)
            {
                instances[(user + 1) % 3].NoteDropped(key, nowMs: user);
            }
        }

        Assert.All(instances, instance => Assert.InRange(instance.ReadShare(nowMs: 3000), least, most));
        Assert.Equal(0, instances[0].ReadShare(nowMs: TimeSpan.MillisecondsPerHour));
    }
}
