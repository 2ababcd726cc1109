using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Web;
using k8s.Models;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

internal sealed class KubernetesClients(ClusterSecrets secrets, Tempo? tempo, Func<string, IBastions?> bastionsFor)
    : IKubernetesClients, IApiRoutes, IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<KubernetesApi>> _clients = new(StringComparer.Ordinal);

    public KubernetesApi At(string cluster, string address, int port) =>
        Through(secrets.FindBastion(cluster, NodeRole.Master), cluster, address, port);

    public async Task<string?> FaultAsync(Bastion? bastion, string cluster, string address, int port, CancellationToken token)
    {
        var readiness = await Through(bastion, cluster, address, port).ReadinessAsync(token);
        return readiness.IsReady ? null : $"{readiness.Error}";
    }

    private KubernetesApi Through(Bastion? bastion, string cluster, string address, int port)
    {
        if (!secrets.Certificates(cluster, CertificateHolders.People).TryGetValue(CertificateProfiles.SuperAdmin, out var certificate))
            throw new KubernetesException(
                $"No certificate for the API servers of cluster '{cluster}' was issued yet. Run `masterplan bootstrap {cluster}`.",
                isTransient: false);
        var authority = secrets.Trusted(cluster);
        var key = $"{cluster} {address}:{port} {HashCode.Combine(authority, certificate.Certificate, bastion)}";
        return _clients.GetOrAdd(key, _ => new(() => Create(address, port, authority, certificate, bastion))).Value;
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values.Where(client => client.IsValueCreated))
            client.Value.Dispose();
        _clients.Clear();
    }

    private KubernetesApi Create(string address, int port, string authority, IssuedCertificate certificate, Bastion? bastion)
    {
        var server = $"https://{address}:{port}";
        var trusted = CertificateTrust.Read(authority);
        var handler = new SocketsHttpHandler
        {
            // The answer of a Service comes through the API server, and must not send this client elsewhere.
            AllowAutoRedirect = false,

            // Like SSH, it reaches nodes directly. Proxies refuse this port, and NO_PROXY cannot list future addresses.
            UseProxy = false,
            ConnectTimeout = TimeSpan.FromSeconds(5),
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
            SslOptions = new()
            {
                ClientCertificates = [X509Certificate2.CreateFromPem(certificate.Certificate, certificate.PrivateKey)],
                RemoteCertificateValidationCallback = (_, presented, _, errors) => Trusts(trusted, presented, errors),
            },
        };
        var sockets = bastion is not null && bastionsFor(address) is { } bastions
            ? BastionRoute.Of(handler, bastion, bastions)
            : Surroundings.Current.Transport(handler);
        var connection = new EmptyNameGuard(new BusyServerRetry(sockets, Surroundings.Current.Clock, tempo ?? new()));
        return new(server, ClientOf(connection))
        {
            ReadOnly = new(server, ClientOf(new ReadOnlyRequests(connection) { IsHarmless = IsDryRun })),
        };

        HttpClient ClientOf(HttpMessageHandler chain)
        {
            var http = AnswerDeadline.Client("The API server", chain, Surroundings.Current.Clock);
            http.BaseAddress = new(server);
            return http;
        }
    }

    /// <summary>A review is answered, and not stored.</summary>
    private static bool IsDryRun(Uri address) =>
        HttpUtility.ParseQueryString(address.Query)["dryRun"] == "All"
        || address.AbsolutePath.Split('/') is ["", "apis", "authorization.k8s.io" or "authentication.k8s.io", ..];

    private static bool Trusts(X509Certificate2Collection authorities, X509Certificate? presented, SslPolicyErrors errors) =>
        presented is not null && !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            && authorities.Any(authority => CertificateTrust.IsOf(authority, presented));
}

/// <summary>An API server takes /api/v1/nodes/ for all nodes. Here, an object without a name is not found, and cannot change.</summary>
internal sealed class EmptyNameGuard(HttpMessageHandler connection) : DelegatingHandler(connection)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = Uri.UnescapeDataString(request.RequestUri!.AbsolutePath);

        // The rest of a proxied path belongs to the application.
        var isProxied = path.Split('/') is ["", "api", "v1", "namespaces", not "", _, not "", "proxy", ..];
        if (isProxied || !EmptyInputs.LacksName(path[1..]))
            return base.SendAsync(request, cancellationToken);

        if (request.Method == HttpMethod.Get)
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound));

        throw EmptyInputs.Refusal($"{request.Method} {path}");
    }
}

internal interface IKubernetesClients
{
    /// <summary>The client is super-admin, the only identity that works before any RBAC object exists.</summary>
    KubernetesApi At(string cluster, string address, int port);

    async Task<KubernetesApi?> FindReadyAsync(ClusterPlan plan, IReadOnlyList<LedgerEntry> held, CancellationToken cancellationToken)
    {
        foreach (var (_, address) in held.AddressesOf(plan.Masters))
        {
            var api = At(plan.Name, address, plan.Spec.Kubernetes.ApiPort);
            if (await api.IsReadyAsync(cancellationToken))
                return api;
        }

        return null;
    }
}

internal static class ClusterScopeExtensions
{
    public static async Task<KubernetesApi> ApiServerAsync(this ClusterScope scope, string master)
    {
        var address = (await scope.InstanceAsync(master)).SshAddress!;
        return scope.ClientOf(scope.Service<IKubernetesClients>().At(scope.Cluster, address, scope.Plan.Spec.Kubernetes.ApiPort));
    }

    /// <summary>Done if the master's API server is ready.</summary>
    internal static async Task<Progress> WaitForApiServerAsync(this ClusterScope scope, string master)
    {
        var api = await scope.ApiServerAsync(master);
        var readiness = await api.ReadinessAsync(scope.CancellationToken);
        if (readiness.IsReady)
            return Progress.Done;

        return Progress.NotReady(master, $"The API server of '{master}' is not ready: {readiness.Error}");
    }

    public static async Task DeleteNodeObjectAsync(this ClusterScope scope, KubernetesApi api, string name)
    {
        // A machine that never joined has no Node object, and one that a preview launches has none yet.
        var token = scope.CancellationToken;
        if (scope.Preview is { } preview && !preview.GetsNewMachine(name) && await api.NodeAsync(name, token) is null)
            return;

        await scope.ChangeAsync([Change.Of(Verbs.Delete, Subjects.Node, name)],
            () => api.DeleteAsync(ApiPath.Of<V1Node>(name), token), isMade => isMade);
    }

    public static async Task<KubernetesApi?> FindApiServerAsync(this ClusterScope scope)
    {
        if (await scope.StartsEmptyAsync())
            return EmptyApiServer.Api;
        if (scope.Unreached.Contains(Preview.Api))
            return null;
        // A master that a preview has deleted still answers.
        var held = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
        var existing = held.Where(entry => !scope.IsAssumed(entry.Name) || scope.FindDeleted(entry.Name) is not null).ToList();
        var api = await scope.Service<IKubernetesClients>().FindReadyAsync(scope.Plan, existing, scope.CancellationToken);
        if (api is null)
            scope.Preview?.Unreached.TryAdd(Preview.Api, NoneIsReady(scope));
        return api is null ? null : scope.ClientOf(api);
    }

    public static async Task<KubernetesApi> AnyApiServerAsync(this ClusterScope scope)
    {
        if (await scope.FindApiServerAsync() is { } api)
            return api;

        var message = NoneIsReady(scope);
        var masters = scope.Preview is null ? (await scope.HeldAsync()).AddressesOf(scope.Plan.Masters).ToList() : [];
        if (masters is [.., var (last, _)] && (await scope.ApiServerAsync(last)).LastReadiness?.Error is { } error)
            message += $" The last error: {error}.";
        throw new KubernetesException(message, isTransient: true) { Cause = new Cause.ApiUnavailable() };
    }

    private static KubernetesApi ClientOf(this ClusterScope scope, KubernetesApi api) => scope.Preview is null ? api : api.ReadOnly;

    internal static string NoneIsReady(this ClusterScope scope) =>
        $"None of the {scope.Plan.Masters.Count} API servers of cluster '{scope.Cluster}' is ready.";
}
