using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>
/// By the driver's changelog, releases before 0.34.7 report a slow attachment as done, and those before 0.34.5 detach a volume from
/// whichever instance holds it.
/// </summary>
internal static class VolumeDriverAdvice
{
    private static readonly Version Repaired = new(0, 34, 7);

    /// <summary>The changes that the spec needs. An image without a version in its tag is the user's choice.</summary>
    public static IEnumerable<string> For(ClusterSpec spec)
    {
        if (!spec.AddOns.Volumes)
            yield break;

        var tag = spec.Images.VolumeDriver.Split('@')[0].Split(':')[^1].TrimStart('v');
        if (Version.TryParse(tag, out var version) && version < Repaired)
            yield return $"images.volumeDriver: {new ImagesSpec().VolumeDriver}";
        if (!spec.WaitsForAttachments())
            yield return $"settingsVersion: {SettingsVersions.Newest}";
    }
}
