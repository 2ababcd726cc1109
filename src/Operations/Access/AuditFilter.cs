namespace Masterplan.Operations.Access;

/// <summary>Selects entries of the audit log. A part that is null selects all.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Who">A user or an API key, in any letter case.</param>
/// <param name="Since">The earliest time.</param>
/// <param name="Until">The latest time.</param>
internal sealed record AuditFilter(string? Cluster, string? Who, DateTimeOffset? Since, DateTimeOffset? Until)
{
    /// <summary>A reader who is no admin, and gets only the entries of their clusters.</summary>
    public Caller? Operator { get; init; }

    public bool Admits(AuditEntry entry) =>
        IsReadable(entry) && !(entry.At < Since) && !(entry.At > Until) && (Who is null || IsBy(entry.Who, Who));

    private bool IsReadable(AuditEntry entry) =>
        Operator is null || (!string.IsNullOrEmpty(entry.Cluster) && Operator.RefusalOf(entry.Cluster) is null);

    private static bool IsBy(string recorded, string asked)
    {
        string[] spellings = [asked, Principals.KeyPrefix + asked, $"{asked} (command line)"];
        return spellings.Contains(Principals.PersonOf(recorded), StringComparer.OrdinalIgnoreCase);
    }
}
