using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(AuthorityRule), rank: 80)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>The authorities outlast a new certificate.</summary>
internal sealed class AuthorityRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Records;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var authorities = new Condition("authorities", "certificates") { Kind = ConditionKind.Resource };
        if (snapshot.AuthoritiesExpire is not { } end)
            return [];
        if (end - snapshot.At > CertificateFactory.LeafLifetime)
            return [authorities.Holds()];

        var (begin, complete) = ($"rotate {snapshot.Cluster}", $"rotate {snapshot.Cluster} --complete");
        var cause = $"The cluster's CAs expire on {end.UtcDateTime:yyyy-MM-dd}.";
        HintedText advice = $"Run {Hint.Of(begin)}, hand out new kubeconfigs, and run {Hint.Of(complete)}.";
        var remedy = Remedy.Run(Remedy.Always, begin, complete);
        return [authorities.Fails("The CAs are in their last year", cause).Advise(advice, remedy)];
    }
}
