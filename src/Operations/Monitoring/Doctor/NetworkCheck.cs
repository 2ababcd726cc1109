using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>Says who could read the traffic between pods.</summary>
internal static class NetworkCheck
{
    public const string EncryptedTraffic = "Pod traffic between nodes is encrypted with WireGuard.";

    private const string PublicTraffic = "Pod traffic between nodes is not encrypted, and uses their public addresses.";
    private const string Check = "network";

    public static Condition Of(ClusterSpec spec, bool isBuilt)
    {
        if (spec.Network.UsesWireGuard())
            return DoctorLine.Ok(Check, EncryptedTraffic);
        if (spec.Network.Private is { Length: > 0 } name)
            return DoctorLine.Ok(Check, PrivateTraffic(name));
        if (spec.Network.IsFlannel())
            return DoctorLine.Warning(Check, PublicTraffic, "Set network.encryption to wireguard. A running cluster can switch it on.");

        var remedy = isBuilt
            ? "Use TLS between your applications. Only a new cluster can get flannel with WireGuard."
            : "Choose flannel with WireGuard now, or use TLS between your applications. Exoscale has deprecated private networks.";
        return DoctorLine.Warning(Check, PublicTraffic, remedy);
    }

    private static string PrivateTraffic(string network) =>
        $"Pod traffic between nodes is not encrypted, but stays in the private network '{network}'.";
}
