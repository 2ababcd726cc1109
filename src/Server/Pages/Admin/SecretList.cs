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

    public override async Task<IEnumerable<AdminRow>> ReadAsync(HttpContext context) =>
        from cluster in await context.Service<ClusterRegistry>().ListAsync(context.RequestAborted)
        from name in context.Service<ClusterSecrets>().OwnNames(cluster.Name)
        select new AdminRow(name, cluster.Name) { Id = $"{cluster.Name}/{name}" };

    public override async Task<AdminOutcome> AddAsync(FormValues form, HttpContext context)
    {
        var (cluster, name, registry) = (form["cluster"].Trim(), form["name"].Trim(), context.Service<ClusterRegistry>());
        if (await registry.FindAsync(cluster, context.RequestAborted) is null)
            throw await registry.UnknownAsync(cluster, context.RequestAborted);

        SecretEndpoints.Set(cluster, name, new(form["value"]), context, context.Service<ClusterSecrets>());
        AuditTrail.Describe($"{Addition}: {name}");
        return new($"The secret '{name}' is stored. Manifests and charts of '{cluster}' get it with the next apply.");
    }

    private static Task<IResult> RemoveAsync(string id, FormValues form, HttpContext context)
    {
        var (parts, secrets) = (id.Split('/', 2), context.Service<ClusterSecrets>());
        return SecretEndpoints.RemoveAsync(parts[0], parts[1], context, secrets, context.Service<ClusterRegistry>());
    }
}
