using System.Text.RegularExpressions;

namespace Masterplan.Host.Pages.Runs;

/// <summary>Who started a run, and why. Each is null if it is not known.</summary>
internal sealed partial record RunOrigin(string? Who, string? Why)
{
    public const int LongestReason = 200;

    /// <summary>Adds a person's reason to the audit entry of the request that starts a run.</summary>
    public static void Explain(string reason)
    {
        if (!string.IsNullOrWhiteSpace(reason))
            AuditTrail.Describe($"Reason: {string.Concat(Printable.Line(reason.Trim()).EnumerateRunes().Take(LongestReason))}");
    }

    /// <summary>The person's reason, then the change that was asked for.</summary>
    public static RunOrigin Of(AuditEntry start)
    {
        if (start.Who.StartsWith("cluster-autoscaler ", StringComparison.Ordinal))
            return new(start.Who, start.What);
        var detail = Detail().Match(start.Detail ?? "").Groups;
        string[] parts = [detail["reason"].Value, detail["change"].Value.Replace(" -> ", " → ", StringComparison.Ordinal)];
        var why = string.Join(" · ", parts.Where(part => part.Length > 0));
        return new(start.Who, why.Length == 0 ? null : why);
    }

    [GeneratedRegex(@"\AStart '[^']*'( version \d+)?( with (?<change>.*?))?(; Reason: (?<reason>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Detail();
}
