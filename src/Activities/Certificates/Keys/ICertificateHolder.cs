using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Certificates.Keys;

/// <summary>An add-on, which may have a certificate of the cluster.</summary>
internal interface ICertificateHolder
{
    CertificateProfile? CertificateFor(ClusterPlan plan);
}
