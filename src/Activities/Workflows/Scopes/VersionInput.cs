using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Scopes;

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
