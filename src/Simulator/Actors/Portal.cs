using Masterplan.Exoscale;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// A person in Exoscale's portal.
/// The account also has resources of other people, with names like the cluster's.
/// </summary>
internal sealed class Portal(Scene scene) : IDisposable
{
    private ExoscaleApi? _api;

    /// <summary>As their owners have left them.</summary>
    public IReadOnlyList<CloudResource> Foreign { get; private set; } = [];

    public ExoscaleApi Api => _api ??= Connect();

    public async Task CreateForeignAsync()
    {
        await OtherTeam.CreateResourcesAsync(Api, scene.Clock, scene.Name);
        RememberForeign(scene.World.Resources());
    }

    public void RememberForeign(IEnumerable<CloudResource> resources)
    {
        Foreign = [.. resources];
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
            Zone = zone,
            ApiKey = cloud.ApiKey,
            ApiSecret = cloud.ApiSecret,
            Endpoint = new(cloud.BaseAddress, $"/{zone}/v2"),
        };
        return new(options, scene.Clock, new MemoryHandler(scene.NewProcess()));
    }
}
