using System.Net;
using System.Text.RegularExpressions;

namespace Masterplan.Activities.Kubernetes.Admission;

/// <summary>Separates the decision of a policy from an error of the cluster. Both have the same status, so only the words differ.</summary>
internal static partial class Refusals
{
    /// <summary>Whether a webhook, a policy, a quota or a limit has judged the request, as its owner wants.</summary>
    public static bool IsDecision(KubernetesException refusal) =>
        refusal.Answer is (HttpStatusCode.BadRequest or HttpStatusCode.Forbidden or HttpStatusCode.UnprocessableEntity, var text)
        && Decision().IsMatch(text)
        && BrokenPolicyIn(text) is null;

    /// <summary>The admission policy that could not be evaluated, and so refuses every request. Null for other errors.</summary>
    public static string? BrokenPolicyIn(string text)
    {
        var denial = Denial().Match(text);
        if (!denial.Success)
            return null;

        // Many policies refuse an object that lacks a field by failing to read it.
        var reason = denial.Groups["reason"].Value;
        var lacksField = reason.Contains("no such key", StringComparison.Ordinal) && !reason.Contains("params.", StringComparison.Ordinal);
        return Malfunction().IsMatch(reason) && !lacksField ? denial.Groups["policy"].Value : null;
    }

    /// <summary>The webhook that an error of the API server names, or null.</summary>
    public static string? WebhookIn(string text)
    {
        var named = Webhook().Match(text);
        return named.Success ? named.Groups["name"].Value : null;
    }

    [GeneratedRegex("webhook \"(?<name>[^\"]+)\"")]
    private static partial Regex Webhook();

    [GeneratedRegex("denied|violates PodSecurity|(exceeded|failed) quota|(maximum|minimum|max limit to request ratio).* per ")]
    private static partial Regex Decision();

    [GeneratedRegex("(?:ValidatingAdmissionPolicy|policy) '(?<policy>[^']+)'(?: with binding '[^']+')? denied request: (?<reason>.*)")]
    private static partial Regex Denial();

    [GeneratedRegex("^failed to configure|compilation (error|failed)|resulted in error|out of cost budget")]
    private static partial Regex Malfunction();
}
