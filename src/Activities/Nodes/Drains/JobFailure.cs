using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>
/// A Job counts an evicted pod as a failed one, unless its podFailurePolicy says otherwise.
/// </summary>
internal static class JobFailure
{
    private const int DefaultLimit = 6;

    /// <summary>After SIGKILL and SIGTERM.</summary>
    private static readonly string[] ExitCodes = ["137", "143"];

    /// <summary>Null if the Job survives so many evictions.</summary>
    public static string? CauseOf(JsonObject? job, int evictions)
    {
        var rules = job.Fields("spec.podFailurePolicy.rules").ToList();
        var actions = ExitCodes.Select(code => rules.Find(rule => Matches(rule, code)).String("action"))
            .ToList();
        if (actions.TrueForAll(action => action == "Ignore"))
            return null;
        if (actions.Exists(action => action is "FailJob" or "FailIndex"))
            return "its podFailurePolicy fails it at an eviction";
        if (job.Integer("spec.backoffLimitPerIndex") == 0)
            return "an eviction exceeds its backoffLimitPerIndex of 0";

        var limit = job.Integer("spec.backoffLimit") ?? DefaultLimit;
        var failures = evictions + (job.Integer("status.failed") ?? 0);
        return failures > limit ? $"its evicted pods exceed its backoffLimit of {limit}" : null;
    }

    private static bool Matches(JsonNode rule, string exitCode)
    {
        if (rule.Field("onExitCodes") is { } codes)
            return codes.Strings("values").Contains(exitCode) == (codes.String("operator") == "In");

        return rule.Fields("onPodConditions")
            .Any(one => one.String("type") == "DisruptionTarget" && one.String("status") is "" or "True");
    }
}
