using System.Diagnostics;
using System.Globalization;

namespace Masterplan.Tests.Queue;

/// <summary>Kills its worker when a test exceeds its limit. It has its own thread, because a test may block the whole pool.</summary>
internal static class Watchdog
{
    /// <summary>In seconds.</summary>
    public static readonly int ShortestLimit =
        int.TryParse(Environment.GetEnvironmentVariable("TEST_LIMIT"), out var seconds) ? seconds : 20 * 60;

    private const double TicksPerSecond = 100;
    private const int LimitPerCost = 5;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static double LimitOf(Cost cost) => Math.Max(ShortestLimit, LimitPerCost * (double)cost.Seconds);

    public static void Start(Journal journal) => new Thread(() => Watch(journal)) { IsBackground = true }.Start();

    /// <summary>The sum of utime, stime, cutime and cstime; see proc_pid_stat(5). Child processes count once they have ended.</summary>
    public static double ProcessorSeconds() =>
        FieldsOf(File.ReadAllText("/proc/self/stat"))[11..15].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / TicksPerSecond;

    /// <summary>Scenarios have the lowest priority, so the time in which a worker waits for a core must not count.</summary>
    private static void Watch(Journal journal)
    {
        using var never = new ManualResetEventSlim();
        double spent;
        do
        {
            var before = ProcessorSeconds();
            never.Wait(Pause);
            // This thread is one of them.
            var wantsCore = OfThreads("stat").Count(status => FieldsOf(status)[0] == "R") > 1;
            spent = wantsCore ? Math.Min(ProcessorSeconds() - before, Pause.TotalSeconds) : Pause.TotalSeconds;
        }
        while (journal.Spend(spent));

        KillWithChildren();
    }

    private static void KillWithChildren()
    {
        foreach (var id in OfThreads("children").SelectMany(ids => ids.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            try
            {
                using var child = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
                child.Kill(entireProcessTree: true);
            }
            catch (Exception e) when (e is ArgumentException or AggregateException)
            {
                // The child has ended, or belongs to another user.
            }
        }

        Process.GetCurrentProcess().Kill();
    }

    private static string[] FieldsOf(string status) => status[(status.LastIndexOf(')') + 2)..].Split(' ');

    private static List<string> OfThreads(string file)
    {
        var texts = new List<string>();
        foreach (var thread in Directory.GetDirectories("/proc/self/task"))
        {
            try
            {
                texts.Add(File.ReadAllText(Path.Combine(thread, file)));
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return texts;
    }
}
