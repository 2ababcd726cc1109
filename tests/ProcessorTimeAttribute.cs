using System.Globalization;
using System.Reflection;
using Xunit.v3;

[assembly: Masterplan.Tests.ProcessorTime]

namespace Masterplan.Tests;

/// <summary>
/// Appends each test's processor time to the file that PROCESSOR_TIMES names. Child processes count once they
/// have ended. Tests that run together share their time equally, so `-parallel none` gives exact figures.
/// </summary>
internal sealed class ProcessorTimeAttribute : BeforeAfterTestAttribute
{
    private const double TicksPerSecond = 100;

    private static readonly string? Report = Environment.GetEnvironmentVariable("PROCESSOR_TIMES");
    private static readonly Dictionary<string, double> Running = [];
    private static double _accounted;

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (Report is null)
            return;

        lock (Running)
        {
            Account();
            Running[test.UniqueID] = 0;
        }
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (Report is null)
            return;

        lock (Running)
        {
            Account();
            Running.Remove(test.UniqueID, out var seconds);
            File.AppendAllText(Report, $"{seconds:F2} s  {test.TestDisplayName}\n");
        }
    }

    private static void Account()
    {
        var used = UsedSeconds();
        foreach (var test in Running.Keys)
            Running[test] += (used - _accounted) / Running.Count;

        _accounted = used;
    }

    /// <summary>The sum of utime, stime, cutime and cstime; see proc_pid_stat(5).</summary>
    private static double UsedSeconds()
    {
        var status = File.ReadAllText("/proc/self/stat");
        var afterName = status[(status.LastIndexOf(')') + 2)..].Split(' ');
        return afterName[11..15].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / TicksPerSecond;
    }
}
