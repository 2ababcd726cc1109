using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

internal static class AuthorityFindings
{
    public static IEnumerable<Finding> Of(string cluster, DateTimeOffset? expiry, DateTimeOffset now)
    {
        if (expiry is not { } end || end - now > CertificateFactory.LeafLifetime)
            return [];

        var (begin, complete) = ($"rotate {cluster}", $"rotate {cluster} --complete");
        var text = $"The cluster's authorities expire on {end.UtcDateTime:yyyy-MM-dd}. "
            + $"Run `masterplan {begin}`, hand out new kubeconfigs, and run `masterplan {complete}`.";
        return [new("authorities", "The authorities are in their last year", text, [Remedy.Run(Remedy.Always, begin, complete)])];
    }
}
