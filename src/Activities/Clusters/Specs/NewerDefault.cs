namespace Masterplan.Activities.Clusters.Specs;

/// <summary>A field that a cluster's spec does not name, and for which a new cluster would get another value.</summary>
internal sealed record NewerDefault(string Field, string Current, string Default, bool IsAdoptable)
{
    /// <summary>What adopting it would bring, where the values alone do not say so.</summary>
    public IReadOnlyList<string> Effects => Field switch
    {
        "settingsVersion" when int.TryParse(Current, out var current) => [.. SettingsVersions.Between(current, SettingsVersions.Newest)],
        "addOns.ingress" when Current == IngressRules.Nginx => ["Annotations differ, so move through addOns.standbyIngress."],
        _ => [],
    };

    public override string ToString() => $"{Field}: {Short(Current, Default)} -> {Short(Default, Current)}";

    /// <summary>Versions, images and safeguards are adoptable. Add-ons, sizes and the like change when the user writes them.</summary>
    internal static IReadOnlyList<NewerDefault> Find(ClusterSpec spec, Func<SpecField, bool> isWritten)
    {
        var fields = SpecField.AllOf(spec);
        var keepsSettings = isWritten(fields.Single(field => field.Path == "settingsVersion"));
        return
        [
            .. from pair in fields.Zip(SpecField.OffersFor(spec))
               where !isWritten(pair.First) && IsOffered(spec, pair.First, pair.Second.Text)
               select new NewerDefault(pair.First.Key, Shown(pair.First), Shown(pair.Second), MayAdopt(pair.First)),
        ];

        bool MayAdopt(SpecField field) => field.Path switch
        {
            SpecField.Kubernetes => false,
            "backup.keepDaily" or "backup.keepWeekly" or "backup.volumes" => true,
            NetworkRules.EncryptionPath => spec.ConnectsNodes() || !keepsSettings,
            _ => field.IsVersion,
        };
    }

    private static string Shown(SpecField field) =>
        field.Value is IReadOnlyList<SpecItem> items ? $"[{string.Join(", ", items.Select(item => item.Identity()))}]" : field.Text;

    private static bool IsOffered(ClusterSpec spec, SpecField field, string offered)
    {
        if (field.Text == offered || field.IsFixed || !field.IsUsedBy(spec))
            return false;
        if (field.IsVersion && Numbers(offered).AsSpan().SequenceCompareTo(Numbers(field.Text)) < 0)
            return false;
        return field.Path switch
        {
            // The version names the template, so it has to match the user's own image.
            "operatingSystem.version" => spec.OperatingSystem is { ImageUrl: "", ImageMd5: "", Pinned: false },
            NetworkRules.EncryptionPath => spec.Network.IsFlannel() && spec.Network.Private.Length == 0,
            "backup.volumes" => spec.AddOns.Volumes,
            // An upgrade skips no minor version.
            SpecField.Kubernetes => KubernetesVersion.TryParse(field.Text, out var running)
                && KubernetesVersion.Parse(offered).Minor <= running.Minor + 1,
            "etcd.version" => KubernetesVersion.TryParse(spec.Kubernetes.Version, out var kubernetes)
                && SupportedVersions.EtcdFor(kubernetes).Contains(KubernetesVersion.Parse(offered).Minor),
            _ => field.Member.Name is not (nameof(NodePoolSpec.Count) or nameof(NodePoolSpec.AntiAffinity)
                or nameof(NodePoolSpec.ReserveBySize)),
        };
    }

    /// <summary>Of a version, or of an image's tag.</summary>
    private static int[] Numbers(string text)
    {
        var tag = text.Split('@')[0].Split(':')[^1].TrimStart('v');
        return [.. tag.Split('.', '-').Select(part => int.TryParse(part, out var number) ? number : 0)];
    }

    /// <summary>A digest is shown only where nothing else differs.</summary>
    private static string Short(string value, string other) => value.Split('@') switch
    {
        [var image, var digest] when image == other.Split('@')[0] => $"{image}@{digest[..Math.Min(digest.Length, 19)]}",
        [var image, _] => image,
        _ => value,
    };
}
