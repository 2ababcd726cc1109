namespace Masterplan.Operations.Access;

/// <summary>The audit log's sentence about a login to a node.</summary>
internal static class SshAudit
{
    private const string OfCommand = "Run over SSH on ";

    public static string Describe(string node, string command) =>
        command.Length == 0 ? $"Open a shell over SSH on {node}" : $"{OfCommand}{node}: {command}";

    /// <summary>For readers who are no admins. A command may contain a password.</summary>
    public static AuditEntry WithoutCommand(AuditEntry entry) =>
        entry.Detail?.StartsWith(OfCommand, StringComparison.Ordinal) == true
            ? entry with { Detail = entry.Detail.Split(": ", 2)[0] }
            : entry;

    /// <summary>Null for every other entry.</summary>
    public static (string Node, string Command)? FindCommand(AuditEntry entry)
    {
        if (entry.Outcome != "done" || entry.Detail?.StartsWith(OfCommand, StringComparison.Ordinal) != true)
            return null;

        var parts = entry.Detail[OfCommand.Length..].Split(": ", 2);
        return (parts[0], parts[^1]);
    }
}
