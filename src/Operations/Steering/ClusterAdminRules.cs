using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities.Http;

namespace Masterplan.Operations.Steering;

/// <summary>A key that is an admin of some clusters may change their specs, except where that would reach further.</summary>
internal sealed class ClusterAdminRules(OutboundConnections outbound)
{
    /// <summary>The current spec is null for a new cluster.</summary>
    public List<ConfigurationFault> Faults(ClusterSpec? current, ClusterSpec desired)
    {
        var known = AddressesOf(current ?? new()).Select(address => address.Url);
        var requests =
            from address in AddressesOf(desired)
            where !known.Contains(address.Url) && !IsPublic(address.Url)
            select new ConfigurationFault(address.Path,
                "Only an admin of this host may make it connect to a private address, or download without https.");
        return [.. SpecChanges.ForHostAdmins(current, desired), .. requests];
    }

    /// <summary>Those that this host contacts itself. Health checks obey the rules for outgoing requests anyway.</summary>
    private static IEnumerable<(string Path, string Url)> AddressesOf(ClusterSpec spec)
    {
        foreach (var (path, entry) in ApplicationRules.Entries(spec).Where(item => item.Entry.Url.Length > 0))
            yield return ($"{path}.url", entry.Url);
        if (spec.Artifacts.Mirror.Length > 0)
            yield return ("artifacts.mirror", spec.Artifacts.Mirror);
        if (spec.Access.Bastion.IsUsed())
            yield return ($"{BastionSpec.Path}.address", $"https://{spec.Access.Bastion.Address}");
    }

    /// <summary>A name may lead to a local service too, but that has no trusted certificate. No redirect leaves https.</summary>
    private bool IsPublic(string address)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
            return false;

        try
        {
            outbound.Check(url);
            return true;
        }
        catch (ForbiddenAddressException)
        {
            return false;
        }
    }
}
