using Xunit.v3;

namespace Masterplan.Tests.Queue;

/// <summary>
/// The cases of one suite, in a folder that its workers share. Each line of the file "cases" has a cost, a unit and a case.
/// The cost is that of the unit, which no part divides: the case itself if workers share the queue, and otherwise its class.
/// </summary>
internal sealed class CaseQueue
{
    private readonly string _claims;
    private readonly List<QueuedCase> _cases;
    private readonly Dictionary<string, QueuedCase> _byId;

    private CaseQueue(string folder, List<QueuedCase> cases)
    {
        _claims = Directory.CreateDirectory(Path.Combine(folder, "claims")).FullName;
        _cases = cases;
        _byId = cases.ToDictionary(one => one.Test.UniqueID);
    }

    public QueuedCase this[string id] => _byId[id];

    /// <summary>The first worker lists all cases, the longest first. Later workers take only the cases that are still listed.</summary>
    public static CaseQueue Open(string folder, IEnumerable<IXunitTestCase> tests, Costs costs, bool isShared)
    {
        var suite = Path.GetFileNameWithoutExtension(folder);
        var units = Named(tests).GroupBy(one => isShared ? one.Name : one.Test.TestClassName);
        var found =
            from unit in units
            let cost = costs.Find(suite, unit.Key) ?? Cost.Guess(unit.Select(one => IsLong(one.Test)))
            from one in unit
            select new QueuedCase(one.Test, one.Name, unit.Key, cost);
        var cases = found
            .OrderByDescending(one => one.Cost.Seconds)
            .ThenBy(one => one.Name, StringComparer.Ordinal)
            .Select((one, index) => one with { Number = index })
            .ToList();

        var list = Path.Combine(folder, "cases");
        if (!File.Exists(list))
        {
            var draft = $"{list}.{Environment.ProcessId}";
            File.WriteAllLines(draft, cases.Select(one => $"{one.Cost}\t{one.Unit}\t{one.Name}"));
            File.Move(draft, list, overwrite: true);
        }

        var listed = File.ReadLines(list).Select(line => line.Split('\t')[^1]).ToHashSet();
        return new(folder, cases.FindAll(one => listed.Contains(one.Name)));
    }

    public List<IXunitTestCase> Waiting() => [.. _cases.Where(one => !File.Exists(ClaimOf(one))).Select(one => one.Test)];

    /// <summary>True for exactly one caller among all workers.</summary>
    public bool TryClaim(string id)
    {
        var claim = ClaimOf(_byId[id]);
        try
        {
            new FileStream(claim, FileMode.CreateNew).Dispose();
            return true;
        }
        catch (IOException) when (File.Exists(claim))
        {
            return false;
        }
    }

    private static bool IsLong(IXunitTestCase test) => test.Traits.TryGetValue("Length", out var lengths) && lengths.Contains("long");

    /// <summary>xunit shortens arguments, so rows of a theory may have the same name. Its IDs depend on the folder of the build.</summary>
    private static IEnumerable<(IXunitTestCase Test, string Name)> Named(IEnumerable<IXunitTestCase> tests) => tests
        .GroupBy(test => Journal.OneField(test.TestCaseDisplayName))
        .SelectMany(same => same.Select((test, index) => (test, index == 0 ? same.Key : $"{same.Key} #{index + 1}")));

    private string ClaimOf(QueuedCase one) => Path.Combine(_claims, $"{one.Number}");
}

internal sealed record QueuedCase(IXunitTestCase Test, string Name, string Unit, Cost Cost)
{
    public int Number { get; init; }
}
