using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Health;

/// <summary>The key names the part, as in node/prod-worker-1, and is the same in every look.</summary>
internal sealed record HealthProblem(string Key, string Text)
{
    /// <summary>The part could not be observed. That counts even if it was so before.</summary>
    public bool IsMissingData { get; init; }

    /// <summary>Only a workload has it: the number of its available pods.</summary>
    public long? Available { get; init; }

    public static HealthProblem Missing(string key, string text) => new(key, text) { IsMissingData = true };
}

/// <summary>The conditions that are not true, as runs store them. Workloads has the available pods by key, if known.</summary>
internal sealed record HealthReport(IReadOnlyList<HealthProblem> Problems, IReadOnlyDictionary<string, long>? Workloads)
{
    private const int MostNamed = 10;

    /// <summary>False if release 0.4.0 wrote it, whose probe had no controls.</summary>
    public bool HasControls { get; init; }

    /// <summary>A part that is unknown because of a known fault adds nothing to that fault.</summary>
    public static HealthReport Of(ClusterSnapshot snapshot)
    {
        var problems =
            from condition in Conditions.Of(snapshot)
            where condition.Kind != ConditionKind.Care && (condition.IsFalse || condition.IsFinding)
            orderby condition.Kind != ConditionKind.Check
            select new HealthProblem(condition.Key, condition.Cause)
            {
                IsMissingData = condition.IsUnknown,
                Available = condition.Available,
            };
        var workloads = snapshot.Workloads.Value?.ToDictionary(pods => pods.Title, pods => pods.Available);
        return new([.. problems], workloads) { HasControls = true };
    }

    /// <summary>Null for an empty string.</summary>
    public static HealthReport? Parse(string? text, string input)
    {
        if (string.IsNullOrWhiteSpace(text))
            return null;
        try
        {
            if (JsonSerializer.Deserialize<HealthReport>(text, JsonSerializerOptions.Web) is { Problems: not null } report)
                return report;
        }
        catch (JsonException)
        {
            // The fault below says what is expected.
        }

        throw new ConfigurationException("The step", input, "It is not the output Health of an earlier step 'Check health'.");
    }

    public static string Describe(IReadOnlyList<HealthProblem> problems)
    {
        var named = string.Join(' ', problems.Take(MostNamed).Select(problem => problem.Text));
        return problems.Count > MostNamed ? $"{named} There are {problems.Count - MostNamed} more problems." : named;
    }

    /// <summary>Without a baseline, all problems.</summary>
    public IReadOnlyList<HealthProblem> WorseThan(HealthReport? baseline) => [.. Problems.Where(one => baseline?.Explains(one) != true)];

    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);

    /// <summary>A workload that is new, or that was scaled up, has lost nothing.</summary>
    private bool Explains(HealthProblem later) => later switch
    {
        { IsMissingData: true } => false,
        _ when !HasControls && TrafficParts.IsDoubtfulWithoutControls(later.Key) => false,
        { Available: { } available } => Workloads is not null && available >= Workloads.GetValueOrDefault(later.Key),
        _ => Problems.Any(earlier => earlier.Key == later.Key && !earlier.IsMissingData),
    };
}

/// <summary>Separates lasting problems from flickers. It has the seconds that each part has failed, by key.</summary>
internal sealed record Suspicions(IReadOnlyDictionary<string, double> Seconds, IReadOnlyList<string> Failing)
{
    /// <summary>A part that fails more than a fifth of the time counts in the end, even if it keeps recovering.</summary>
    private const double Forgiveness = 0.25;

    public static Suspicions None { get; } = new(new Dictionary<string, double>(), []);

    /// <summary>The time between two looks counts as failed if the first of them has failed.</summary>
    public Suspicions After(TimeSpan pause, IEnumerable<HealthProblem> problems)
    {
        var seconds = Seconds.Where(part => !Failing.Contains(part.Key))
            .Select(part => KeyValuePair.Create(part.Key, part.Value - (pause.TotalSeconds * Forgiveness)))
            .Where(part => part.Value > 0).ToDictionary(StringComparer.Ordinal);
        foreach (var key in Failing)
            seconds[key] = Seconds.GetValueOrDefault(key) + pause.TotalSeconds;
        return new(seconds, [.. problems.Select(problem => problem.Key)]);
    }

    public bool IsLasting(HealthProblem problem, int toleranceSeconds) => Seconds.GetValueOrDefault(problem.Key) >= toleranceSeconds;
}
