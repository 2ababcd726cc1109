using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

internal static class CertificateHolders
{
    public const string People = "people";
}

internal sealed class CertificateInventory(ClusterSecrets secrets, CertificateFactory factory)
{
    public IReadOnlyList<HeldCertificate> List(ClusterPlan plan)
    {
        var holders = plan.AllNodes.Select(node => node.Name).Append(CertificateHolders.People);
        var certificates =
            from holder in holders
            from held in secrets.Certificates(plan.Name, holder)
            let facts = CertificateFacts.Read(held.Value.Certificate)
            orderby facts.NotAfter
            select new HeldCertificate(
                holder, held.Key, facts.CommonName, facts.Issuer, facts.NotAfter, factory.Left(facts));

        return [.. certificates];
    }

    public TimeSpan? Shortest(ClusterPlan plan) => List(plan) is [var first, ..] ? first.Left : null;
}

internal sealed record HeldCertificate(
    string Holder,
    string Id,
    string CommonName,
    string Authority,
    DateTimeOffset NotAfter,
    TimeSpan Left);
