using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Requests that arrive at a steady rate, and the result of each. One of three is a write, unless a test wants another share.</summary>
internal sealed class SteadyLoad
{
    private const int Keys = 100;

    private readonly RequestSite _site;
    private readonly TimeSpan _pause;
    private readonly int _writeEvery;
    private readonly List<LoadedRequest> _requests = [];
    private int _underWay;
    private bool _isOver;

    /// <summary>Returns after the first two seconds.</summary>
    public SteadyLoad(RequestSite site, double perSecond, int writeEvery = 3)
    {
        _site = site;
        _writeEvery = writeEvery;
        _pause = TimeSpan.FromSeconds(1 / perSecond);
        Arrive();
        site.Run(2);
    }

    /// <summary>The largest number of requests that were under way at one moment.</summary>
    public int MostUnderWay { get; private set; }

    public IReadOnlyList<LoadedRequest> Requests => _requests;

    /// <summary>No more requests arrive. Returns when all have their result.</summary>
    public void Stop()
    {
        _isOver = true;
        _site.Run(5);
    }

    /// <summary>The requests that arrived from the first moment on and before the second one.</summary>
    public IReadOnlyList<LoadedRequest> Arrived(TimeSpan from, TimeSpan until) =>
        [.. _requests.Where(request => request.Arrived >= from && request.Arrived < until)];

    private void Arrive()
    {
        if (_isOver)
        {
            return;
        }

        LoadedRequest request = new(_site.Now);
        _requests.Add(request);
        _ = SendAsync(request, _requests.Count);
        _site.Lab.Scheduler.After(_pause, Arrive);
    }

    private async Task SendAsync(LoadedRequest request, int number)
    {
        MostUnderWay = Math.Max(MostUnderWay, ++_underWay);

        // The turn of the write moves on. Otherwise a client that asks three nodes in turn would send every write to the same one.
        bool isWrite = (number + (number / _writeEvery)) % _writeEvery == 0;
        request.IsWrite = isWrite;
        CqlResult result = await (isWrite ? _site.Write(number % Keys, number) : _site.Ask(number % Keys));
        _underWay--;
        request.End(result.Outcome, _site.Now);
        result.Rows?.Dispose();
    }
}

/// <summary>One request of a load.</summary>
internal sealed class LoadedRequest(TimeSpan arrived)
{
    /// <summary>MediaWiki gives up after this time.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    private CqlOutcome? _outcome;

    public TimeSpan Arrived => arrived;

    public bool IsWrite { get; set; }

    /// <summary>Until its result; an hour while there is none.</summary>
    public TimeSpan Took { get; private set; } = TimeSpan.FromHours(1);

    public bool IsServed => _outcome == CqlOutcome.Success && Took <= s_patience;

    public void End(CqlOutcome outcome, TimeSpan now)
    {
        _outcome = outcome;
        Took = now - arrived;
    }
}
