using Masterplan.Activities.Pki;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.Keys;

/// <summary>An add-on, which may have a certificate of the cluster.</summary>
internal interface ICertificateHolder
{
    CertificateProfile? CertificateFor(ClusterPlan plan);
}
