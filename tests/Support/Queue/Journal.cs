using System.Diagnostics;
using Xunit.Sdk;

namespace Masterplan.Tests.Queue;

/// <summary>
/// Appends a worker's events to a file at once, so that they outlive a crash. Each line has an event and its case.
/// A result also has the test's processor time, its wall time and its name. Tests that run together share their time equally,
/// and the time of a fixture goes to the next test.
/// </summary>
internal sealed class Journal(string file, CaseQueue queue, IMessageSink reporter) : IMessageSink
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, RunningTest> _running = [];
    private readonly Dictionary<string, string> _names = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private (double Processor, double Wall) _accounted = (Watchdog.ProcessorSeconds(), 0);
    private double _idle;

    public static string OneField(string text) => string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter));

    public bool OnMessage(IMessageSinkMessage message)
    {
        lock (_gate)
            Note(message);
        return reporter.OnMessage(message);
    }

    /// <summary>Counts these seconds against the limits. False if one is exceeded.</summary>
    public bool Spend(double seconds)
    {
        lock (_gate)
        {
            _idle = _running.Count == 0 ? _idle + seconds : 0;
            if (_idle > Watchdog.ShortestLimit)
            {
                Write("error", $"No test has started for {Watchdog.ShortestLimit} s.");
                return false;
            }

            foreach (var test in _running.Values)
                test.Left -= seconds;
            var overdue = _running.Values.Where(test => test.Left < 0).ToList();
            foreach (var test in overdue)
                Write("overdue", test.Case.Name, $"{Watchdog.LimitOf(test.Case.Cost):0}");
            return overdue.Count == 0;
        }
    }

    private void Note(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestStarting test:
                _names[test.TestUniqueID] = OneField(test.TestDisplayName);
                break;
            // xunit announces a test before it has a turn among the parallel ones.
            case ITestClassConstructionStarting test:
                Start(test);
                break;
            case ITestPassed test:
                End(test, "passed");
                break;
            case ITestSkipped test:
                End(test, "skipped");
                break;
            case ITestFailed or ITestNotRun:
                End((ITestResultMessage)message, "failed");
                break;
            case ITestCaseFinished finished:
                Write("finished", queue[finished.TestCaseUniqueID].Name);
                break;
            case IErrorMetadata error:
                Write("error", OneField(error.Messages[0]));
                break;
        }
    }

    private void Start(ITestMessage test)
    {
        Account();
        var queued = queue[test.TestCaseUniqueID];
        queue.TryClaim(test.TestCaseUniqueID);
        _running[test.TestUniqueID] = new(queued);
        _idle = 0;
        Write("started", queued.Name);
    }

    private void End(ITestResultMessage result, string outcome)
    {
        // A skipped test has no instance of its class, nor has a test whose fixture has failed.
        if (!_running.ContainsKey(result.TestUniqueID))
            Start(result);

        Account();
        _running.Remove(result.TestUniqueID, out var test);
        Write(outcome, test!.Case.Name, $"{test.Processor:F2}", $"{test.Wall:F2}", _names[result.TestUniqueID]);
    }

    private void Account()
    {
        if (_running.Count == 0)
            return;

        var now = (Processor: Watchdog.ProcessorSeconds(), Wall: _clock.Elapsed.TotalSeconds);
        foreach (var test in _running.Values)
        {
            test.Processor += (now.Processor - _accounted.Processor) / _running.Count;
            test.Wall += (now.Wall - _accounted.Wall) / _running.Count;
        }

        _accounted = now;
    }

    private void Write(params string[] fields) => File.AppendAllText(file, $"{string.Join('\t', fields)}\n");

    private sealed record RunningTest(QueuedCase Case)
    {
        public double Processor { get; set; }

        public double Wall { get; set; }

        public double Left { get; set; } = Watchdog.LimitOf(Case.Cost);
    }
}
