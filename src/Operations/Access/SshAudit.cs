namespace Masterplan.Operations.Access;

/// <summary>The audit log's sentence about a login to a node.</summary>
internal static class SshAudit
{
    private const string OfCommand = "Run over SSH on ";

    public static string Describe(string node, string command) =>
        command.Length == 0 ? $"Open a shell over SSH on {node}" : $"{OfCommand}{node}: {command}";

    /// <summary>Null for every other entry.</summary>
    public static (string Node, string Command)? FindCommand(AuditEntry entry)
    {
        if (entry.Outcome != "done" || entry.Detail?.StartsWith(OfCommand, StringComparison.Ordinal) != true)
            return null;

        var parts = entry.Detail[OfCommand.Length..].Split(": ", 2);
        return (parts[0], parts[^1]);
    }
}
