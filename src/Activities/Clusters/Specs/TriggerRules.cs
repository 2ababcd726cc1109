using System.Text.RegularExpressions;
using Cronos;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Checks the spec's triggers. Only a host can check their workflows and inputs.</summary>
internal static partial class TriggerRules
{
    private const int MostTriggers = 50;
    private const int LongestDeadline = 366 * 24 * 60;

    /// <summary>The first parts of the keys in docs/reference/findings.md that can be seen to fail.</summary>
    public static IReadOnlyList<string> Findings { get; } =
    [
        "add-on", "api", "api-endpoints", "api-service", "authorities", "check", "clock", "cloud", "cni", "csi-node",
        "disk", "etcd", "files", "ingress-conflict", "keys", "kubernetes", "machine", "node", "objects", "pod", "pressure",
        "quorum", "reboot", "ssh", "surplus", "sysctl", "traffic", "unbuilt", "unit", "unreplaced", "unserved", "usage",
        "version", "vitals", "volume-claim", "webhook", "wireguard",
    ];

    public static IEnumerable<ConfigurationFault> Faults(IReadOnlyList<TriggerSpec> triggers)
    {
        if (triggers.Count > MostTriggers)
            yield return new("triggers", $"{triggers.Count} are too many; use at most {MostTriggers}.");

        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, trigger) in triggers.Index())
        {
            var path = $"triggers[{index}]";
            if (!Name().IsMatch(trigger.Name))
                yield return new($"{path}.name", "Use 1 to 30 lower-case letters, digits and dashes.");
            else if (!names.Add(trigger.Name))
                yield return new($"{path}.name", $"Another trigger is called '{trigger.Name}' too.");

            foreach (var fault in Of(trigger).Concat(OfInputs(trigger.Inputs, "Cluster")))
                yield return fault with { Path = $"{path}.{fault.Path}" };
        }
    }

    private static IEnumerable<ConfigurationFault> Of(TriggerSpec trigger)
    {
        var (hasCron, hasFinding) = (trigger.Cron.Length > 0, trigger.Finding.Length > 0);
        if (trigger.Workflow.Length == 0)
            yield return new("workflow", "Name the workflow to start.");
        if (hasCron == hasFinding)
            yield return new("cron", "Write either cron or finding.");
        if (hasCron && CronFault(trigger) is { } ofCron)
            yield return new("cron", ofCron);
        if (hasFinding && FindingFault(trigger.Finding) is { } ofFinding)
            yield return new("finding", ofFinding);

        var deadline = trigger.StartingDeadlineMinutes;
        if (deadline is < 0 or > LongestDeadline)
            yield return new("startingDeadlineMinutes", $"{deadline} is not possible; use 1 to {LongestDeadline}, or 0 for no limit.");
        else if (deadline > 0 && hasFinding)
            yield return new("startingDeadlineMinutes", "It limits only the runs that cron starts. Remove it.");

        if (trigger.PerDay is < 1 or > 100)
            yield return new("perDay", $"{trigger.PerDay} is not possible; use 1 to 100.");
        else if (!hasFinding && trigger.PerDay != new TriggerSpec().PerDay)
            yield return new("perDay", "It limits only the runs that a finding starts. Remove it.");
    }

    /// <summary>Masterplan fills the given inputs itself.</summary>
    public static IEnumerable<ConfigurationFault> OfInputs(
        IReadOnlyDictionary<string, string> inputs, params string[] given)
    {
        var names = new HashSet<string>(given, StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in inputs)
        {
            if (!names.Add(name))
                yield return new($"inputs['{name}']", "It has a value already. Remove this one.");
            if (value.Contains("${secret:", StringComparison.Ordinal))
                yield return new($"inputs['{name}']", "Write the reference to a secret in the step itself.");
        }
    }

    private static string? CronFault(TriggerSpec trigger)
    {
        if (!CronExpression.TryParse(trigger.Cron, out _))
            return $"'{trigger.Cron}' is not a cron expression of five fields, such as '0 20 * * MON-FRI'.";
        if (trigger.NextAfter(DateTimeOffset.UnixEpoch, "UTC") is null)
            return $"'{trigger.Cron}' names a date that never comes.";

        return null;
    }

    private static string? FindingFault(string finding)
    {
        if (!Key().IsMatch(finding))
            return $"'{finding}' is not a key. Leave out the parts that may be anything, as in pressure.";
        if (Findings.Contains(finding.Split('/')[0]))
            return null;

        var known = string.Join(", ", Findings);
        return $"'{finding}' is not a finding. Their keys begin with {known}.";
    }

    [GeneratedRegex(@"\A[a-z0-9]([a-z0-9-]{0,28}[a-z0-9])?\z")]
    public static partial Regex Name();

    [GeneratedRegex(@"\A[a-z0-9.-]+(/[a-z0-9.-]+)*\z")]
    private static partial Regex Key();
}
