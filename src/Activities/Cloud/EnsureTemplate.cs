using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Exoscale.Templates;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Registers the operating system's image as a custom template, unless the zone has it.",
    DisplayName = "Ensure OS template")]
public sealed class EnsureTemplate : CloudActivity
{
    protected override async Task<CloudStep> NextAsync(ClusterScope scope)
    {
        var listed = await scope.Cloud.Templates.ListAsync(Visibility.Private, cancellationToken: scope.CancellationToken);
        var missing = new List<NewTemplate>();
        foreach (var (name, url) in scope.Plan.Templates)
        {
            if (listed.Where(template => template.Name == name).MaxBy(template => template.CreatedAt) is { } found)
            {
                await scope.RecordAsync(ResourceKinds.Template, name, found.Id.ToString());
                continue;
            }

            var md5 = await scope.Context.GetRequiredService<ArtifactPins>().ImageMd5Async(scope.Plan, url, scope.CancellationToken);
            await scope.Ledger.PlanAsync(scope.Cluster, ResourceKinds.Template, name, scope.Run, scope.Step, scope.CancellationToken);
            missing.Add(new(name, url, md5)
            {
                DefaultUser = "core",
                BootMode = scope.Plan.Spec.OperatingSystem.BootMode,
                Version = scope.Plan.Spec.OperatingSystem.Version,
                Description = "Registered by Masterplan",
            });
        }

        return missing.Count == 0
            ? CloudStep.Settled
            : await CloudStep.ChangeAllAsync(
                scope,
                missing,
                template => scope.Cloud.Templates.RegisterAsync(template, scope.CancellationToken),
                template => $"Registering template '{template.Name}'");
    }
}
