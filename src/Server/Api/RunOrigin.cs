using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;

namespace Masterplan.Server.Api;

/// <summary>Who started a run, and why. Each is null if it is not known.</summary>
internal sealed record RunOrigin(string? Who, string? Why)
{
    public const int LongestReason = 200;

    /// <summary>Adds a person's reason to the audit entry of the request that starts a run.</summary>
    public static void Explain(string reason)
    {
        if (!string.IsNullOrWhiteSpace(reason))
            AuditTrail.NoteReason(
                string.Concat(Printable.Line(reason.Trim()).EnumerateRunes().Take(LongestReason)));
    }

    /// <summary>The person's reason, then the change that was asked for.</summary>
    public static RunOrigin Of(AuditEntry start)
    {
        var (reason, changes) = start is { Reason: null, Changes: null }
            ? StartSentence.Read(start.Who, start.What, start.Detail)
            : (start.Reason ?? "", string.Join(", ", start.Changes ?? []));
        string[] parts = [reason, changes.Replace(" -> ", " → ", StringComparison.Ordinal)];
        var why = string.Join(" · ", parts.Where(part => part.Length > 0));
        return new(start.Who, why.Length == 0 ? null : why);
    }
}
