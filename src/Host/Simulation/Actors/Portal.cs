using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.Operations;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Host.Simulation.Actors;

/// <summary>A person in Exoscale's portal. The account also has resources of other people, with names like the cluster's.</summary>
internal sealed class Portal(Scene scene) : IDisposable
{
    private ExoscaleApi? _api;

    /// <summary>As their owners have left them.</summary>
    public IReadOnlyList<CloudResource> Foreign { get; private set; } = [];

    public ExoscaleApi Api => _api ??= Connect();

    public async Task CreateForeignAsync()
    {
        var type = (await Api.InstanceTypes.ListAsync()).First(one => one.Name == "standard.small");
        var template = (await Api.Templates.ListAsync())[0];
        var instance = new NewInstance
        {
            Name = $"{scene.Name}-worker-99", InstanceType = new(type.Id), Template = new(template.Id), DiskSize = 50, AutoStart = false,
        };
        Operation[] orders =
        [
            await Api.Instances.CreateAsync(instance),
            await Api.SecurityGroups.CreateAsync($"{scene.Name}-database", "Of another team"),
            await Api.BlockStorage.CreateAsync($"{scene.Name}-archive", 10, null),
        ];
        foreach (var order in orders)
            await new OperationWaiter(Api.Operations, scene.Clock, 1).WaitAsync(order, "A foreign resource");
        Foreign = scene.World.Resources();
        foreach (var resource in Foreign)
            _ = resource.Content.Value;
    }

    /// <summary>False if the portal shows an error, as it does while the API is away.</summary>
    public async Task<bool> TryAsync(Func<ExoscaleApi, Task> click)
    {
        try
        {
            await click(Api);
            return true;
        }
        catch (ExoscaleException)
        {
            return false;
        }
    }

    public void Dispose() => _api?.Dispose();

    private ExoscaleApi Connect()
    {
        var (cloud, zone) = (scene.World.Description, scene.History.Spec.Zone);
        var options = new ExoscaleOptions
        {
            Zone = zone, ApiKey = cloud.ApiKey, ApiSecret = cloud.ApiSecret, Endpoint = new(cloud.BaseAddress, $"/{zone}/v2"),
        };
        return new(options, scene.Clock, new MemoryHandler(scene.NewProcess()));
    }
}
