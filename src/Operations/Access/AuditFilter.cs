namespace Masterplan.Operations.Access;

/// <summary>Selects entries of the audit log. A part that is null selects all.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Who">A user or an API key, in any letter case.</param>
/// <param name="Since">The earliest time.</param>
/// <param name="Until">The latest time.</param>
internal sealed record AuditFilter(string? Cluster, string? Who, DateTimeOffset? Since, DateTimeOffset? Until)
{
    public bool Admits(AuditEntry entry) => !(entry.At < Since) && !(entry.At > Until) && (Who is null || IsBy(entry.Who, Who));

    private static bool IsBy(string recorded, string asked)
    {
        string[] spellings = [asked, Principals.KeyPrefix + asked, $"{asked} (command line)"];
        return spellings.Contains(Principals.PersonOf(recorded), StringComparer.OrdinalIgnoreCase);
    }
}
