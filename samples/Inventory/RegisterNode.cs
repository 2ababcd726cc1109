namespace Acme;

[Activity("Acme", "Inventory", "Registers a node in the inventory.", DisplayName = "Register node")]
public sealed class RegisterNode : NodeActivity
{
    [Required, Input(Description = "The inventory's address.")]
    public Input<string> Url { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var node = await scope.GetNodeAsync(name);
        var entry = $"{scope.Get(Url)}/nodes/{name}";
        using var known = await scope.Http.GetAsync(entry);
        if (known.IsSuccessStatusCode && (await known.Content.ReadAsStringAsync()).Contains(node.InstanceId!))
            return Progress.Skipped;

        await scope.ChangeAsync($"Register '{name}' in the inventory", Impact.None, () => scope.Http.PutAsJsonAsync(entry, node));
        return Progress.Done;
    }
}
