using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Rehearsals.Harness;

/// <summary>What a person does in Exoscale's portal. Each call returns when its operation is finished, and the node has booted.</summary>
public sealed class Portal(Stage stage) : IDisposable
{
    internal ExoscaleApi Cloud { get; } = stage.Cloud();

    internal async Task<Instance> InstanceAsync(string name) =>
        await Cloud.Instances.GetAsync((await Cloud.Instances.ListAsync()).Single(instance => instance.Name == name).Id);

    public async Task DeleteAsync(params IEnumerable<string> names)
    {
        foreach (var name in names)
            await FinishAsync(await Cloud.Instances.DeleteAsync((await InstanceAsync(name)).Id));
    }

    public async Task PowerOffAsync(string name) =>
        await FinishAsync(await Cloud.Instances.StopAsync((await InstanceAsync(name)).Id));

    public async Task RebootAsync(string name) =>
        await FinishAsync(await Cloud.Instances.RebootAsync((await InstanceAsync(name)).Id));

    public Task ResizeAsync(string name, int diskGib) => ChangeStoppedAsync(name, "resize-disk", new() { ["disk-size"] = diskGib });

    public async Task ScaleAsync(string name, string type)
    {
        var id = (await Cloud.InstanceTypes.ListAsync()).Single(offered => offered.Name == type).Id;
        await ChangeStoppedAsync(name, "scale", new() { ["instance-type"] = new JsonObject { ["id"] = id } });
    }

    public Task DetachGroupAsync(Guid group, Guid instance) =>
        PutAsync($"security-group/{group}:detach", new() { ["instance"] = new JsonObject { ["id"] = instance } });

    internal async Task FinishAsync(Operation operation) =>
        await new OperationWaiter(Cloud.Operations, stage.Clock, stage.Rehearsal.Speed).WaitAsync(operation, "In the portal");

    public void Dispose() => Cloud.Dispose();

    private async Task ChangeStoppedAsync(string name, string action, JsonObject change)
    {
        var id = (await InstanceAsync(name)).Id;
        await FinishAsync(await Cloud.Instances.StopAsync(id));
        await PutAsync($"instance/{id}:{action}", change);
        await FinishAsync(await Cloud.Instances.StartAsync(id));
        await stage.UntilAsync(() => HasBootedAsync(name));
    }

    private async Task<bool> HasBootedAsync(string name)
    {
        try
        {
            await using var node = await stage.DoorAsync(name);
            var states = await node.RunAsync(new("systemctl", "is-active", "kubelet.service", "flanneld.service"));
            return states.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries) is ["active", "active"];
        }
        catch (NodeException)
        {
            return false;
        }
    }

    private async Task PutAsync(string path, JsonObject change)
    {
        var (rehearsal, body) = (stage.Rehearsal, change.ToJsonString());
        var address = new Uri($"{rehearsal.Endpoint}/{path}");
        var expires = stage.Clock.GetUtcNow().AddMinutes(10).ToUnixTimeSeconds();
        using var http = stage.Http();
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization",
            RequestSignature.Authorization(rehearsal.ApiKey, rehearsal.ApiSecret, "PUT", address, Encoding.UTF8.GetBytes(body), expires));
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = (await http.PutAsync(address, content)).EnsureSuccessStatusCode();
        var operation = (Guid)(await answer.Content.ReadFromJsonAsync<JsonObject>())!["id"]!;
        await FinishAsync(await Cloud.Operations.GetAsync(operation));
    }
}
