using Masterplan.Activities.Clusters.Specs;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>Adapts a spec for Exoscale to the lab.</summary>
internal static class LabSpec
{
    /// <summary>Reads the spec of a lab. An older Kubernetes is admitted for this process, and for the programs that it starts.</summary>
    public static ClusterSpec Read(string text, string name)
    {
        var written = ClusterSpecReader.Bind(text, name, isStored: false).Spec.Kubernetes.Version;
        if (KubernetesVersion.TryParse(written, out var version)
            && version.Minor < OldestKubernetes.Lower(SupportedVersions.OldestNewMinor))
            Environment.SetEnvironmentVariable(OldestKubernetes.Setting, $"1.{version.Minor}");

        return ClusterSpecReader.Read(text, name);
    }

    public static ClusterSpec Of(ClusterSpec spec, bool isReal, ArtifactsSpec mirror) => spec with
    {
        Access = FromSwitch(spec.Access),
        AddOns = isReal ? spec.AddOns : WithStandIns(spec.AddOns),
        Backup = isReal ? spec.Backup : spec.Backup with { Volumes = [] },
        OperatingSystem = spec.OperatingSystem with { ImageMd5 = new string('0', 32) },
        Artifacts = spec.Artifacts with { Mirror = mirror.Mirror, Checksums = mirror.Checksums },
    };

    /// <summary>Returns the file to apply instead. One that names a mirror, or that has faults, is passed as it is.</summary>
    public static string Adapt(LabDescription lab, string file)
    {
        var path = Path.GetFullPath(file, Environment.GetEnvironmentVariable("LAB_FOLDER") ?? Environment.CurrentDirectory);
        if (!File.Exists(path))
            return file;

        var draft = ClusterSpecReader.Bind(File.ReadAllText(path), lab.Name, isStored: false);
        if (draft.Faults.Count > 0 || draft.Spec.Artifacts.Mirror.Length > 0)
            return path;

        var folder = Path.GetDirectoryName(lab.Kubeconfig)!;
        var first = Read(File.ReadAllText($"{folder}/spec.yaml"), lab.Name);
        var spec = Of(draft.Spec, lab.Artifacts is not null, first.Artifacts) with
        {
            Name = draft.Spec.Name.Length > 0 ? draft.Spec.Name : lab.Name,
            Maintenance = draft.Spec.Maintenance with { TimeZone = first.Maintenance.TimeZone },
        };
        File.WriteAllText($"{folder}/applied.yaml", SpecWriter.Write(spec));
        return $"{folder}/applied.yaml";
    }

    /// <summary>The lab's switch takes the place of the operator's networks.</summary>
    private static AccessSpec FromSwitch(AccessSpec access)
    {
        if (access.Bastion.IsUsed())
            return access;

        string[] own = [$"{Switch.Address}/32"];
        var clients = access.ApiElasticIp ? access.ApiCidrs : [.. access.ApiCidrs.Union(own)];
        return access with { OperatorCidrs = own, ApiCidrs = clients };
    }

    /// <summary>Only NGINX has a stand-in.</summary>
    private static AddOnsSpec WithStandIns(AddOnsSpec addOns) => addOns with
    {
        Volumes = false,
        NetworkPolicies = false,
        Ingress = addOns.Ingress == IngressRules.Traefik ? IngressRules.Nginx : addOns.Ingress,
        StandbyIngress = IngressRules.None,
    };
}
