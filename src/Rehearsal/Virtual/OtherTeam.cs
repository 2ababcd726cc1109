using Masterplan.Exoscale;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>Shares the account, and names its resources like the cluster's. Its calls are no part of Masterplan's IAM policy.</summary>
internal static class OtherTeam
{
    public static async Task CreateResourcesAsync(ExoscaleApi api, TimeProvider clock, string cluster)
    {
        var type = (await api.InstanceTypes.ListAsync()).First(one => one.Name == "standard.small");
        var template = (await api.Templates.ListAsync())[0];
        var instance = new NewInstance
        {
            Name = $"{cluster}-worker-99", InstanceType = new(type.Id), Template = new(template.Id), DiskSize = 50, AutoStart = false,
        };
        Operation[] orders =
        [
            await api.Instances.CreateAsync(instance),
            await api.SecurityGroups.CreateAsync($"{cluster}-database", "Of another team"),
            await api.BlockStorage.CreateAsync($"{cluster}-archive", 10, null),
        ];
        foreach (var order in orders)
            await new OperationWaiter(api.Operations, clock, 1).WaitAsync(order, "A foreign resource");
    }
}
