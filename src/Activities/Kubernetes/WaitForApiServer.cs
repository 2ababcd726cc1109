using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Waits until the API server of one master, or of every master, is ready.",
    DisplayName = "Wait for API server")]
public sealed class WaitForApiServer : ClusterActivity, IUnplanned
{
    [Input(DisplayName = "Node", Description = "The master; empty waits for all of them.")]
    public Input<string> Node { get; set; } = new("");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var name = scope.OptionalNode(Node);
        var masters = name.Length > 0 ? [name] : scope.Plan.Masters.Select(master => master.Name).ToList();
        var missing = new List<(string Master, string Error)>();
        foreach (var master in masters)
        {
            var api = await scope.ApiServerAsync(master);
            if (await api.ReadinessAsync(scope.CancellationToken) is { Error: { } error })
                missing.Add((master, error));
        }

        if (missing.Count == 0)
            return Progress.Done;

        var places = string.Join(", ", missing.Select(one => $"{one.Master} ({one.Error})"));
        return Progress.NotReady(missing[0].Master, $"API server not ready on {places}");
    }
}
