using System.ComponentModel;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed partial record PodSecuritySpec
{
    private static readonly string[] OfAddOns = ["kube-system", "nginx-ingress"];

    [Description("The level that is enforced: privileged, baseline or restricted. With privileged, a pod can become root on its node.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string Level { get; init; } = "baseline";

    [Description("Namespaces in which no level applies, besides kube-system and nginx-ingress.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> ExemptNamespaces { get; init; } = [];

    /// <summary>An API server does not start if a name is listed twice.</summary>
    internal IEnumerable<string> AllExempt() => OfAddOns.Union(ExemptNamespaces);

    internal IEnumerable<ConfigurationFault> Faults()
    {
        const string Path = "kubernetes.podSecurity";
        if (Level is not ("privileged" or "baseline" or "restricted"))
            yield return new($"{Path}.level", $"'{Level}' is not a level; use privileged, baseline or restricted.");
        foreach (var (index, name) in ExemptNamespaces.Index().Where(item => !NamespacePattern().IsMatch(item.Item)))
        {
            yield return new($"{Path}.exemptNamespaces[{index}]",
                $"'{name}' is not a namespace's name: use up to 63 lower-case letters, digits and dashes.");
        }
    }

    [GeneratedRegex(@"\A[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\z")]
    private static partial Regex NamespacePattern();
}
