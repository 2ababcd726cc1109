namespace Acme;

/// <summary>Does one thing that an author may do, rightly or wrongly.</summary>
[Activity("Acme", "Tests")]
public sealed class Trial : ClusterActivity
{
    [Input]
    public Input<string> Act { get; set; } = default!;

    [Input]
    public Input<string> Target { get; set; } = default!;

    [Output]
    public Output<string> Found { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var target = scope.Get(Target) ?? "";
        await (scope.Get(Act) switch
        {
            "bare-request" => scope.Http.PutAsync(target, null),
            "bare-command" => scope.RunCommandAsync("worker-1", "systemctl", "stop", "kubelet"),
            "bare-object" => CreateMapAsync(scope),
            "object" => scope.ChangeAsync("Create a map", Impact.None, () => CreateMapAsync(scope)),
            "request" => scope.ChangeAsync("Call the service", Impact.None, () => scope.Http.PutAsync(target, null)),
            "command" => scope.ChangeAsync("Run it", Impact.None, () => scope.RunCommandAsync("worker-1", "test", "-e", "/none")),
            "stop" => StopAsync(scope, target),
            "stop-both" => StopBothAsync(scope),
            "swallow" => SwallowAsync(scope, target),
            "erase" => scope.ChangeAsync("Wipe the disk", Impact.ErasesNode("worker-1"), () => scope.Http.PutAsync(target, null)),
            "delete" => scope.ChangeAsync("Delete the records", Impact.DeletesData, () => scope.Http.DeleteAsync(target)),
            "ticket" => TicketAsync(scope, target),
            "twice" => Task.WhenAll(Enumerable.Range(0, 2).Select(_ => scope.ChangeAsync("Same", Impact.None, () => Task.CompletedTask))),
            "null" => Task.FromResult(((string?)null)!.Length),
            "reveal" => RevealAsync(scope),
            _ => ReadAsync(scope),
        });
        return Progress.Done;
    }

    private static async Task CreateMapAsync(ClusterScope scope)
    {
        using var kubernetes = await scope.GetKubernetesAsync();
        await kubernetes.CoreV1.CreateNamespacedConfigMapAsync(new V1ConfigMap { Metadata = new() { Name = "own" } }.Initialize(), "default");
    }

    private static Task StopAsync(ClusterScope scope, string node) =>
        scope.ChangeAsync($"Stop {node}", Impact.StopsNode(node), () => scope.RunCommandAsync(node, "systemctl", "restart", "kubelet"));

    private static async Task StopBothAsync(ClusterScope scope)
    {
        await StopAsync(scope, "master-1");
        await StopAsync(scope, "master-2");
    }

    private static async Task SwallowAsync(ClusterScope scope, string node)
    {
        try
        {
            await StopAsync(scope, node);
        }
        catch (Exception)
        {
            // The mistake under test.
        }
    }

    private static async Task TicketAsync(ClusterScope scope, string url)
    {
        var id = await scope.ChangeAsync("Open a ticket", Impact.None, async () =>
            await (await scope.Http.PostAsync(url, null)).Content.ReadAsStringAsync());
        await scope.WaitUntilAsync("The ticket is not approved yet", async () => (await scope.Http.GetAsync($"{url}/{id}")).IsSuccessStatusCode);
        await scope.ChangeAsync("Close the ticket", Impact.None, () => scope.Http.DeleteAsync($"{url}/{id}"));
    }

    private static async Task RevealAsync(ClusterScope scope)
    {
        var secret = scope.GetSecret("token");
        scope.AddWarning($"It is {secret}.");
        await scope.ChangeAsync($"Use {secret}", Impact.None, () => Task.CompletedTask);
        throw new InvalidOperationException($"Refused {secret}.", new FormatException(secret));
    }

    private async Task ReadAsync(ClusterScope scope)
    {
        using var kubernetes = await scope.GetKubernetesAsync();
        var registered = (await kubernetes.CoreV1.ListNodeAsync()).Items.Count;
        var nodes = (await scope.ListNodesAsync()).Select(node => $"{node.Name}/{node.Role}/{node.InstanceId is not null}");
        var kubelet = await scope.RunCommandAsync("worker-1", "systemctl", "is-active", "kubelet");
        var found = $"{string.Join(' ', nodes)}, {registered} registered, kubelet {kubelet.Output.Trim()}";
        scope.Set(Found, found);
        scope.AddWarning(found);
    }
}
