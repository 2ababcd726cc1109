using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Api;

namespace Masterplan.Server.Pages.Admin;

internal sealed class SecretList : AdminList
{
    public override string Path => "/admin/secrets";

    public override string Title => "Secrets";

    public override string[] Columns => ["Name", "Cluster"];

    public override string Addition => SecretEndpoints.Store;

    public override IReadOnlyList<FormField> Fields =>
    [
        new("cluster", "Cluster", FieldKind.Text) { IsRequired = true },
        new("name", "Name", FieldKind.Text) { IsRequired = true },
        new("value", "Value, which replaces a stored one and is never shown again", FieldKind.Lines),
    ];

    public override IReadOnlyList<AdminAction> Actions =>
    [
        new(AdminAction.Removal, SecretEndpoints.Delete, AdminAction.Asking("Its value cannot be brought back."), RemoveAsync),
    ];

    public override Task<IEnumerable<AdminRow>> ReadAsync(HttpContext context) => Task.FromResult(
        from cluster in context.Service<ClusterSecrets>().ClusterNames()
        from name in context.Service<ClusterSecrets>().OwnNames(cluster)
        select new AdminRow(name, cluster) { Id = $"{cluster}/{name}" });

    public override async Task<AdminOutcome> AddAsync(FormValues form, HttpContext context)
    {
        var (cluster, name, registry) = (form["cluster"].Trim(), form["name"].Trim(), context.Service<ClusterRegistry>());
        var isKnown = await registry.FindAsync(cluster, context.RequestAborted) is not null;
        SecretEndpoints.Set(cluster, name, new(form["value"].TrimEnd('\r', '\n')), context, context.Service<ClusterSecrets>());
        AuditTrail.Describe($"{Addition}: {name}");
        var use = isKnown ? $"Manifests and charts of '{cluster}' get it with the next apply" : $"Cluster '{cluster}' does not exist yet";
        return new($"The secret '{name}' is stored. {use}.");
    }

    private static Task<IResult> RemoveAsync(string id, FormValues form, HttpContext context)
    {
        var (parts, secrets) = (id.Split('/', 2), context.Service<ClusterSecrets>());
        return SecretEndpoints.RemoveAsync(parts[0], parts[1], context, secrets, context.Service<ClusterRegistry>());
    }
}
