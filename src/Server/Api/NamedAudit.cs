using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Server.Api;

/// <summary>Reads the audit log with the names of users' workflows. Their ids are random, and many lines have only those.</summary>
internal sealed class NamedAudit(AuditLog log, WorkflowNames names, ShippedWorkflows shipped)
{
    /// <summary>The page and the API take the same parameters.</summary>
    public AuditFilter FilterOf(HttpRequest request)
    {
        var (user, cluster) = (request.HttpContext.User, TextOf("cluster"));
        if (cluster is not null)
            Caller.Require(cluster);

        var limited = user.IsAtLeast(AccessRole.Admin) ? null : user.AsCaller();
        return new(cluster, TextOf("who"), TimeOf("since"), TimeOf("until")) { Operator = limited };

        string? TextOf(string name) => request.Query[name].ToString().Trim() is { Length: > 0 } text ? text : null;

        DateTimeOffset? TimeOf(string name) => TextOf(name) is not { } text
            ? null
            : PastTime.Parse(text, log.Now) ?? throw new ConfigurationException("The filter", name, $"Write it as {PastTime.Examples}.");
    }

    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(AuditFilter filter, int skip, int take, CancellationToken cancellationToken)
    {
        var own = (await names.AllAsync(cancellationToken))
            .Where(workflow => !shipped.Has(workflow.Key) && workflow.Value.Name != workflow.Key)
            .ToDictionary(workflow => workflow.Key, workflow => workflow.Value.Name, StringComparer.Ordinal);
        var entries = await log.SearchAsync(filter, skip, take, cancellationToken);
        var readable = filter.Operator is null ? entries : entries.Select(SshAudit.WithoutCommand);
        return [.. readable.Select(entry => entry.WithNames(own))];
    }
}
