using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

internal static class VersionInput
{
    /// <summary>Refuses a text that is no version of Kubernetes.</summary>
    public static KubernetesVersion Read(ClusterScope scope, Input<string> input)
    {
        var text = scope.Context.Get(input) ?? "";
        if (KubernetesVersion.TryParse(text, out var version))
            return version;

        throw new ConfigurationException("The step", "version", $"'{text}' is not a version; write it as v1.37.1.");
    }
}
