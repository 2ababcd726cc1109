using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;

namespace Masterplan.Server.Api;

internal static class SpecEndpoints
{
    private const string Yaml = "application/yaml";
    private const string OnlyDefaults = "# Every field has its default. The resolved spec shows the values.\n";

    public static void MapSpec(this RouteGroupBuilder known) => known.MapGet("/spec", PrintAsync)
        .Prints(Yaml, "The current spec of a cluster, ready to apply again. Some values are hidden from all but admins.", 400, 404);

    private static async Task<IResult> PrintAsync(
        string name, [Description("true adds every default that the cluster got.")] string? resolved, ClusterRegistry registry,
        ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        if (await registry.FindAsync(name, cancellationToken) is not { } row)
            return Results.NotFound();
        var yaml = resolved == "true" ? row.ReadSpec().ToResolvedYaml() : row.ReadSpec().ToYaml();
        return Results.Text(yaml.Length > 0 ? user.Shown(yaml) : OnlyDefaults, Yaml);
    }
}
