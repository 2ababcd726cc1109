using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Catalog;

internal sealed class RunInput(IDictionary<string, object?> values)
{
    public const string ClusterName = "Cluster";
    public const string WebhookName = "Webhook";

    /// <summary>The host adds this input, with the losses of the plan that the start has accepted.</summary>
    public const string AcceptedLossesName = "AcceptedLosses";

    public IDictionary<string, object?> Values { get; } = values;

    /// <summary>For checks and plans: other runs remove nodes and upgrade before this one starts.</summary>
    public bool FollowsOtherRuns { get; init; }

    public string Cluster => Text(ClusterName);

    public string Webhook => Text(WebhookName);

    /// <summary>A list comes before the flag, because a saved plan limits an apply even with --yes.</summary>
    public LossConsent Consent
    {
        get
        {
            if (Values.ContainsKey(AcceptedLossesName))
                return LossConsent.Parse(Text(AcceptedLossesName));

            return Flag(Answer.AcceptLosses) ? LossConsent.All : LossConsent.None;
        }

        set
        {
            if (value.CoversAll)
            {
                Values.Remove(AcceptedLossesName);
                Values[Answer.AcceptLosses.Name] = true;
            }
            else
            {
                Values[AcceptedLossesName] = $"{value}";
            }
        }
    }

    /// <summary>Two requests that differ only in these inputs ask for the same.</summary>
    public static bool IsConsent(string name) => name == AcceptedLossesName || name == Answer.AcceptLosses.Name;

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
