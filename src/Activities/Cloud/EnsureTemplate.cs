using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Templates;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Registers the operating system's image as a custom template, unless the zone has it.",
    DisplayName = "Ensure OS template")]
public sealed class EnsureTemplate : CloudActivity, IPreviewed
{
    private protected override Task<Progress> NextAsync(ClusterScope scope) => AdvanceAsync(scope);

    private static async Task<Progress> AdvanceAsync(ClusterScope scope)
    {
        var listed = await scope.Cloud.Templates.ListAsync(Visibility.Private, cancellationToken: scope.CancellationToken);
        var missing = new List<NewTemplate>();
        foreach (var (name, url) in scope.Plan.Templates)
        {
            // Names are not unique, so somebody else's image may have this one.
            var held = (await scope.FindAsync(ResourceKinds.Template, name))?.ResourceId;
            var ours = listed.Where(template => template.Name == name && (Ownership.IsOurs(template) || $"{template.Id}" == held));
            if (ours.MaxBy(template => template.CreatedAt) is { } found)
            {
                if (held != $"{found.Id}")
                    await TemplateTrial.BeginAsync(scope, $"{found.Id}");
                await scope.RecordAsync(ResourceKinds.Template, name, found.Id.ToString());
                continue;
            }

            var pins = scope.Service<ArtifactPins>();
            var md5 = await scope.SideEffectAsync(() => pins.ImageMd5Async(scope.Plan, url, scope.CancellationToken)) ?? "";
            await scope.AnnounceAsync(ResourceKinds.Template, name);
            missing.Add(new(name, url, md5)
            {
                DefaultUser = "core",
                BootMode = scope.Plan.Spec.OperatingSystem.BootMode,
                Version = scope.Plan.Spec.OperatingSystem.Version,
                Description = Ownership.OfTemplates,
            });
        }

        return missing.Count == 0
            ? Progress.Done
            : await CloudOrders.ChangeAllAsync(
                scope,
                missing,
                template => scope.Cloud.Templates.RegisterAsync(template, scope.CancellationToken),
                template => Change.Of(Verbs.Register, Subjects.Template, template.Name));
    }
}
