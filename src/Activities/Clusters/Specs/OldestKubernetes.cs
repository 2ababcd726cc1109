using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The setting that admits an unsupported Kubernetes, for tests on machines that can get no newer one.</summary>
internal static class OldestKubernetes
{
    public const string Setting = "MASTERPLAN_OLDEST_KUBERNETES";

    /// <summary>The given minor version, or that of the setting if it is older.</summary>
    public static int Lower(int minor) => Lower(minor, Environment.GetEnvironmentVariable(Setting));

    internal static int Lower(int minor, string? setting)
    {
        if (string.IsNullOrEmpty(setting))
            return minor;
        if (!KubernetesVersion.TryParse($"v{setting}.0", out var oldest) || oldest.Major != 1)
            throw new ConfigurationException($"The setting {Setting}", "", $"'{setting}' is not a minor version; write it as 1.34.");

        return Math.Min(minor, oldest.Minor);
    }
}
