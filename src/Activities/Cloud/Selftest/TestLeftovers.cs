using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Templates;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Lists the account's resources, and fails if one has the name, the label or an id of the self-test's cluster.",
    DisplayName = "Test leftovers")]
public sealed class TestLeftovers : SelftestStep
{
    private protected override string StageOf(ActivityExecutionContext context) => Stages.Leftovers;

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var scope = test.Of(test.Spec);
        List<Listed> listed;
        try
        {
            listed = await ListAsync(scope, test.Record);
        }
        catch (ExoscaleException fault) when (test.Record.Held is null && !Transience.IsTransient(fault))
        {
            return await test.OmitAsync($"{TestTeardown.NothingOrdered} The key cannot list the account.");
        }

        var left = new List<string>();
        foreach (var one in listed.Where(one => IsOf(test.Record, one)))
        {
            // Another cluster may have begun to use the template.
            if (!await scope.Ledger.IsSharedAsync(test.Cluster, one.Id, scope.CancellationToken))
                left.Add($"{one.Kind} '{one.Name}'");
        }

        var names = string.Join(", ", left);
        return left.Count == 0 ? Progress.Done : Progress.NotYet($"The cloud still lists {names}");
    }

    /// <summary>The cluster's name is random, so no other resource contains it.</summary>
    private static bool IsOf(SelftestRecord test, Listed one) =>
        one.Name.Contains(test.Cluster, StringComparison.Ordinal)
        || one.IsMarked
        || test.Held?.Contains(one.Id) == true;

    /// <summary>It shares no code with the teardown, whose result it checks.</summary>
    private static async Task<List<Listed>> ListAsync(ClusterScope scope, SelftestRecord test)
    {
        var (cloud, token) = (scope.Cloud, scope.CancellationToken);
        List<Listed> listed =
        [
            .. from one in await cloud.Instances.ListAsync(null, token)
               select new Listed(ResourceKinds.Instance, $"{one.Id}", one.Name, HasLabel(one.Labels)),
            .. from one in await cloud.ElasticIps.ListAsync(token)
               select new Listed(ResourceKinds.ElasticIp, $"{one.Id}", $"{one.Description}", HasLabel(one.Labels)),
            .. from one in await cloud.Templates.ListAsync(Visibility.Private, cancellationToken: token)
               select new Listed(ResourceKinds.Template, $"{one.Id}", one.Name, IsNew(one)),
            .. from one in await cloud.SecurityGroups.ListAsync(token)
               select new Listed(ResourceKinds.SecurityGroup, $"{one.Id}", one.Name),
            .. from one in await cloud.AntiAffinityGroups.ListAsync(token)
               select new Listed(ResourceKinds.AntiAffinityGroup, $"{one.Id}", one.Name),
        ];
        if (await cloud.SshKeys.FindAsync(scope.Plan.SshKeyName, token) is { } key)
            listed.Add(new(ResourceKinds.SshKey, key.Name, key.Name));
        if (scope.Plan.Spec.AddOns.Volumes)
            listed.AddRange(await ListOfVolumesAsync(cloud, token));

        return listed;

        bool HasLabel(IReadOnlyDictionary<string, string> labels) => Labels.Belongs(labels, test.Cluster);

        bool IsNew(Template template) =>
            test.Held is not null
            && template.Name == scope.Plan.TemplateName
            && !test.OlderTemplates.Contains($"{template.Id}");
    }

    /// <summary>The key of an account without volumes may lack these rights.</summary>
    private static async Task<List<Listed>> ListOfVolumesAsync(IExoscaleApi cloud, CancellationToken token) =>
    [
        .. from one in await cloud.BlockStorage.ListAsync(token)
           select new Listed(ResourceKinds.Volume, $"{one.Id}", one.Name),
        .. from one in await cloud.BlockStorage.ListSnapshotsAsync(token)
           select new Listed(ResourceKinds.VolumeSnapshot, $"{one.Id}", one.Name),
        .. from one in await cloud.Iam.ListRolesAsync(token)
           select new Listed(ResourceKinds.IamRole, $"{one.Id}", one.Name),
        .. from one in await cloud.Iam.ListKeysAsync(token)
           select new Listed(ResourceKinds.ApiKey, one.Key, one.Name),
    ];

    /// <summary>A marked resource belongs to the cluster, whatever its name and id.</summary>
    private sealed record Listed(string Kind, string Id, string Name, bool IsMarked = false);
}
