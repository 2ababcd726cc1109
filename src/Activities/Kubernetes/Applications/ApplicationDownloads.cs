using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

internal static class ApplicationDownloads
{
    private static readonly string[] DockerHub = ["docker.io", "registry-1.docker.io", "index.docker.io"];

    public static Task<byte[]> DownloadAsync(this ClusterScope scope, ApplicationSpec entry) =>
        scope.Service<PinnedDownloads>()
            .ReadAsync(entry.Url, entry.Sha256, scope.LoginAt(entry.Url), scope.CancellationToken);

    public static RegistryLogin? LoginAt(this ClusterScope scope, string url) =>
        LoginAt(scope.Secrets.RegistryLogins(scope.Cluster), url);

    public static RegistryLogin? LoginAt(IReadOnlyDictionary<string, RegistryLogin> logins, string url)
    {
        var host = new Uri(url).Authority;
        string[] names = DockerHub.Contains(host) ? [host, .. DockerHub] : [host];
        return names.Select(logins.GetValueOrDefault).FirstOrDefault(login => login is not null);
    }

    /// <summary>Helm looks up Docker Hub's login under the key that Docker uses (oras-go, credentials/registry.go).</summary>
    public static string HelmKeyOf(string url)
    {
        var host = new Uri(url).Authority;
        return DockerHub.Contains(host) ? "https://index.docker.io/v1/" : host;
    }
}
