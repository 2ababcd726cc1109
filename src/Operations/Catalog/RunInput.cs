using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Catalog;

internal sealed class RunInput(IDictionary<string, object?> values)
{
    public const string ClusterName = "Cluster";
    public const string WebhookName = "Webhook";

    public IDictionary<string, object?> Values { get; } = values;

    /// <summary>For checks and plans: other runs remove nodes and upgrade before this one starts.</summary>
    public bool FollowsOtherRuns { get; init; }

    public string Cluster => Text(ClusterName);

    public string Webhook => Text(WebhookName);

    public static RunInput Of(WorkflowInstance run) => new(new Dictionary<string, object?>(run.Input));

    public static RunInput Of(string cluster, params IEnumerable<(OperationInput Input, object? Value)> more) =>
        new(more.Select(pair => (pair.Input.Name, pair.Value)).Prepend((ClusterName, cluster)).ToDictionary());

    /// <summary>The body of a request that starts the run.</summary>
    public Dictionary<string, object?> ToRequest() => Values.ToDictionary(pair => RunInputReader.Path(pair.Key), pair => pair.Value);

    public string Text(OperationInput input) => Text(input.Name);

    public bool Flag(OperationInput input) => bool.TryParse(Text(input), out var flag) && flag;

    public int? Number(OperationInput input) =>
        int.TryParse(Text(input), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string Text(string name) =>
        Convert.ToString(Values.TryGetValue(name, out var value) ? value : null, CultureInfo.InvariantCulture) ?? "";
}
