using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Http;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Nodes.Processes;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Rehearsal.Kubernetes.Components;

internal static class ApiServerProgram
{
    public static async Task Run(ProcessContext context, CancellationToken stop)
    {
        var options = new ApiServerOptions(context);
        await context.Impose(LatencySteps.ApiServerStart, 8, stop);
        var etcd = await FindEtcd(context, options, stop);
        var cluster = ApiCluster.Of(context.World, etcd.Cluster!);
        cluster.PodSecurity = PodAdmission.SettingsOf(options.Admission);
        Bootstrap.Ensure(cluster, options.ServiceRange);
        AggregatedTrust.Publish(cluster.Objects, options.Authorities);
        var server = new ApiServer(cluster, context.Machine.Name, context.Version, options.Certificate, options.Authenticator,
            options.Authorizes, () => Etcd(context, options).Member is { Serves: true })
        {
            TokenSigner = options.TokenSigner,
            Issuer = options.Issuer,
            Emulated = options.Emulated,
            Stopping = stop,
            Audit = context.Machine.Audit,
            SecretsKeys = () => SecretsKeys.Of(context.Machine),
            IsStorageFull = () => etcd.Cluster!.Space.IsFull,
        };
        context.Listen("0.0.0.0", options.Port, server);
        var (address, network) = (context.Machine.Address, VirtualProcess.Running?.Network);
        using var inMemory = network?.Listen($"{address}:{options.Port}", new RequestHandler(server).Handle, server.Certificate);
        await using var listener = network is null ? await ApiListener.OpenAsync(server, address, options.Port, stop) : null;
        context.Log.Add($"Serving securely on [::]:{options.Port}");
        context.Ready();
        context.World.Network.Changed.Raise();
        await context.Serve(stop);
    }

    private static async Task<EtcdMember> FindEtcd(ProcessContext context, ApiServerOptions options, CancellationToken stop)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var enough = context.World.Pace.Wait(TimeSpan.FromSeconds(60), patience.Token);
        while (true)
        {
            var changed = context.World.Network.Changed.Next;
            var (member, fault) = Etcd(context, options);
            if (member is { Serves: true })
            {
                await patience.CancelAsync();
                return member;
            }

            fault ??= "context deadline exceeded";
            context.Log.AddOnce($"grpc: addrConn.createTransport failed to connect: {fault}");
            await Task.WhenAny(changed, enough);
            stop.ThrowIfCancellationRequested();
            if (enough.IsCompleted)
                throw new RefusalException($"Error: error creating storage factory: context deadline exceeded ({fault})");
        }
    }

    private static (EtcdMember? Member, string? Fault) Etcd(ProcessContext context, ApiServerOptions options)
    {
        (EtcdMember? Member, string? Fault) best = (null, null);
        foreach (var url in options.EtcdServers)
            if (context.World.Network.Connect<EtcdMember>(context.Machine, url.Host, url.Port) is not { } member)
                best.Fault ??= $"dial tcp {url.Authority}: connect: connection refused";
            else if (member.ClientFault(url, options.EtcdRoots, options.EtcdClient) is { } fault)
                best.Fault = $"authentication handshake failed: {fault}";
            else if (member.Serves)
                return (member, null);
            else
                best.Member = member;
        return best;
    }
}

internal static class Bootstrap
{
    public static void Ensure(ApiCluster cluster, string serviceRange)
    {
        cluster.Leaders.ServiceRange = serviceRange;
        foreach (var name in new[] { "default", "kube-system", "kube-public", "kube-node-lease" })
            Ensure(cluster, "namespaces", "", Json.Of(("metadata", Json.Of(("name", name)))));
        foreach (var (plural, value) in BootstrapRoles.All())
            Ensure(cluster, plural, "", value);
        Priority("system-node-critical", 2000001000);
        Priority("system-cluster-critical", 2000000000);
        var octets = serviceRange.Split('/')[0].Split('.');
        Ensure(cluster, "services", "default", Json.Of(
            ("metadata", Json.Of(("name", "kubernetes"), ("labels", Json.Of(("component", "apiserver"), ("provider", "kubernetes"))))),
            ("spec", Json.Of(
                ("clusterIP", $"{octets[0]}.{octets[1]}.{octets[2]}.1"),
                ("ports", new JsonArray(Json.Of(("name", "https"), ("port", 443), ("targetPort", 6443), ("protocol", "TCP"))))))));

        void Priority(string name, int value) =>
            Ensure(cluster, "priorityclasses", "",
                Json.Of(("metadata", Json.Of(("name", name))), ("value", value), ("globalDefault", false)));
    }

    public static void Ensure(ApiCluster cluster, string plural, string scope, JsonObject value)
    {
        var type = Catalogue.Of(plural);
        try
        {
            if (cluster.Objects.Find(type, scope, value.Name()) is null)
                cluster.Objects.Create(type, scope, value);
        }
        catch (ApiException e) when (e.Code == 409)
        {
            // Another API server created it first.
        }
    }
}
