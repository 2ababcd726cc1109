using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Operations.Monitoring.Doctor.DoctorLine;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>The image, the downloads and the bucket, as this host reaches them.</summary>
internal sealed class SourceChecks(ClusterScope scope)
{
    private ClusterSpec Spec => scope.Plan.Spec;

    public async Task<Condition[]> RunAsync()
    {
        var lines = await Task.WhenAll(
            TryAsync(scope, "image", ImageAsync),
            TryAsync(scope, "downloads", DownloadsAsync),
            TryAsync(scope, "bucket", BucketAsync),
            TryAsync(scope, "version", VersionAsync));
        if (OfProxy(HttpClient.DefaultProxy, Spec.Zone) is { } proxy && !scope.Service<IClouds>().IsRehearsal)
            lines = [.. lines, proxy];
        if (BucketAddress.Of(Spec, isRehearsal: false) is not { } bucket || bucket.Region != Spec.Zone)
            return lines;

        var message =
            $"Bucket '{bucket.Name}' is in the cluster's zone {Spec.Zone}, so both are lost together.";
        const string Remedy =
            "Create a bucket in another zone, and name it in backup.bucket and backup.endpoint.";
        return [.. lines, Warning("bucket zone", message, Remedy)];
    }

    /// <summary>Null without a proxy. Its address may contain a password, so only its host and port are shown.</summary>
    internal static Condition? OfProxy(IWebProxy proxy, string zone)
    {
        var cloud = new Uri($"https://api-{zone}.exoscale.com");
        if (proxy.IsBypassed(cloud) || proxy.GetProxy(cloud) is not { } address)
            return null;

        var message = $"Requests to Exoscale use the proxy {address.Host}:{address.Port}. "
            + "SSH and the Kubernetes API need direct access to the nodes.";
        return Ok("proxy", message);
    }

    private async Task<Condition> VersionAsync(string check)
    {
        var (source, token) = (scope.Service<IArtifactSource>(), scope.CancellationToken);
        var known = await scope.Registry.FindAsync(scope.Cluster, token);
        var current = KubernetesVersion.Parse(known?.Version ?? Spec.Kubernetes.Version);
        var found = await PatchReleases.FindAsync(source, Spec, current, scope.Clock.GetUtcNow(), token);

        // A rehearsal offers patches that do not exist.
        var real = KubernetesVersion.Parse(Pins.Kubernetes);
        if (scope.Service<IClouds>().IsRehearsal)
            found.RemoveAll(patch => KubernetesVersion.Parse(patch.Version) > real);
        if (found is not [.., var newest])
            return Ok(check, $"No newer patch of Kubernetes {current} was found.");

        var message = $"Kubernetes {current} has a newer patch: {newest.Version}.";
        return Warning(check, message, "Raise kubernetes.version, or set kubernetes.autoUpgrade: patch.");
    }

    private async Task<Condition> ImageAsync(string check)
    {
        var held = (await scope.HeldAsync()).Where(entry => entry.IsMade).Select(entry => entry.Name);
        var urls = scope.Plan.Templates.ExceptBy(held, template => template.Name).Select(template => template.Url).ToList();
        if (urls.Count == 0)
            return Ok(check, $"The template '{scope.Plan.TemplateName}' is registered.");
        if (Spec.OperatingSystem.ImageMd5.Length == 0)
            urls.Add($"{scope.Plan.ImageUrl}.DIGESTS");
        return await FindAsync(check, urls, "Correct operatingSystem.version or operatingSystem.imageUrl.");
    }

    private async Task<Condition> DownloadsAsync(string check)
    {
        HintedText remedy = $"Correct the versions, or fill the mirror with what {new Hint("artifacts", "list", scope.Cluster)} shows.";
        if (scope.MirrorLogin() is not null)
            return Unknown(check, "The mirror needs a password, and was not asked.", remedy);

        var binaries = ClusterArtifacts.Of(scope.Plan, KubernetesVersion.Parse(Spec.Kubernetes.Version)).Binaries;
        return await FindAsync(check, [.. binaries.Select(url => NodeArtifacts.Download(Spec, url))], remedy);
    }

    private async Task<Condition> FindAsync(string check, List<string> urls, HintedText remedy)
    {
        var source = scope.Service<IArtifactSource>();
        var found = await Task.WhenAll(urls.Select(url => source.FindAsync(url, scope.CancellationToken)));
        var missing = string.Join(", ", urls.Where((_, index) => found[index] is null).Select(PinnedDownloads.Shown));
        if (missing.Length > 0)
            return Failed(check, $"Not found: {missing}", remedy);

        return Ok(check, scope.Service<IClouds>().IsRehearsal ? "A rehearsal downloads nothing." : "This host finds every file.");
    }

    private async Task<Condition> BucketAsync(string check)
    {
        var isRehearsal = scope.Service<IClouds>().IsRehearsal;
        if (BucketAddress.Of(Spec, isRehearsal) is not { } address)
            return Warning(check, "There is no bucket, so backups are lost with this machine.", "Name one in backup.bucket.");

        const string Remedy = $"Create the bucket, and set {BucketKey.IdSetting} and {BucketKey.SecretSetting}.";
        if (scope.FindService<BucketKey>() is not { } key)
        {
            var message = $"This host has no key for bucket '{address.Name}'.";
            if (SimulatedStorage.Covers(address))
                message += " The rehearsal simulates it.";
            return isRehearsal ? Warning(check, message, Remedy) : Failed(check, message, Remedy);
        }

        try
        {
            using var bucket = new Bucket(address, key);
            await bucket.ListAsync($"{scope.Cluster}/", scope.CancellationToken);
            return Ok(check, $"The key may list '{address}'. Writing was not tried.");
        }
        catch (BucketException fault)
        {
            return Failed(check, fault.Message, Remedy);
        }
    }
}
