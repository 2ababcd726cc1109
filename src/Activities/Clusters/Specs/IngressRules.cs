using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal static class IngressRules
{
    /// <summary>The ingress controller's NodePorts, to which haproxy speaks the PROXY protocol.</summary>
    public const int HttpNodePort = 30080;
    public const int HttpsNodePort = 30443;

    public const string Nginx = "nginx";
    public const string Traefik = "traefik";
    public const string None = "none";

    public static bool Runs(this AddOnsSpec addOns, string controller) =>
        addOns.Ingress == controller || addOns.StandbyIngress == controller;

    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        var (active, standby) = (spec.AddOns.Ingress, spec.AddOns.StandbyIngress);
        if (active is not (Nginx or Traefik or None))
            yield return new("addOns.ingress", $"'{active}' is not known; use nginx, traefik or none.");

        if (standby is not (Nginx or Traefik or None))
            yield return new(
                "addOns.standbyIngress", $"'{standby}' is not known; use nginx, traefik or none.");
        else if (standby != None && (active == standby || active == None))
            yield return new(
                "addOns.standbyIngress", "A standby needs the other controller in addOns.ingress.");

        if (spec.AddOns.IngressElasticIp && !spec.Access.IngressCidrs.Contains("0.0.0.0/0"))
        {
            yield return new("addOns.ingressElasticIp",
                "The ports behind a managed elastic IP must be open to all. "
                + "Add 0.0.0.0/0 to access.ingressCidrs, or write false here.");
        }
    }
}
