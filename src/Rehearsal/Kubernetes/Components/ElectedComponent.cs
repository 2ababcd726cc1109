using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Kubernetes.Components;

/// <summary>Runs kube-controller-manager or kube-scheduler, of which only the elected instance works.</summary>
internal static class ElectedComponent
{
    public static async Task Run(ProcessContext context, ElectedOptions options, CancellationToken stop)
    {
        var component = options.User["system:".Length..];
        await context.Impose(LatencySteps.PodStart, 2, stop);
        context.Listen(options.Address, options.Port);
        context.Ready();
        while (true)
        {
            var changed = context.World.Network.Changed.Next;
            var (server, who, fault) = options.Kubeconfig.Connect(context.Machine);
            if (server is not null && who!.Name != options.User && !who.Groups.Contains("system:masters"))
                (server, fault) = (null,
                    $"leases.coordination.k8s.io \"{component}\" is forbidden: User \"{who.Name}\" cannot get resource \"leases\" in API "
                        + "group \"coordination.k8s.io\" in the namespace \"kube-system\"");
            if (server is not null)
            {
                await Lead(context, server, component, changed, stop);
                continue;
            }

            context.Log.AddOnce($"error retrieving resource lock kube-system/{component}: {fault}");
            await context.World.Await(changed, TimeSpan.FromSeconds(30), stop);
        }
    }

    private static async Task Lead(ProcessContext context, Http.ApiServer server, string component, Task changed, CancellationToken stop)
    {
        var leaders = server.Cluster.Leaders;
        using var candidate = leaders.AddCandidate(component, $"{context.Machine.Name}_{context.Pid}");
        while (server.HasStorage && !server.Stopping.IsCancellationRequested)
        {
            await changed.WaitAsync(stop);
            changed = context.World.Network.Changed.Next;
        }
    }
}

internal abstract class ElectedOptions
{
    private static readonly string[] OtherKubeconfigs = ["authentication-kubeconfig", "authorization-kubeconfig"];

    protected ElectedOptions(ProgramStart start, ProgramFlags flags, int port, string user)
    {
        (Flags, User) = (flags, user);
        Emulation.Of(start.Version, flags);
        var path = flags["kubeconfig"];
        if (flags["config"] is { } config)
            path = Yaml.Parse(start.Files.NeedText(config)).Text("clientConnection", "kubeconfig") ?? path;
        Kubeconfig = new Kubeconfig(start.Files, path ?? flags.Need("kubeconfig"));
        foreach (var other in OtherKubeconfigs.Where(f => flags[f] is not null))
            _ = new Kubeconfig(start.Files, flags[other]!);
        Address = flags["bind-address"] ?? "0.0.0.0";
        Port = int.Parse(flags["secure-port"] ?? port.ToString());
    }

    public Kubeconfig Kubeconfig { get; }

    /// <summary>The user that may hold the component's lease.</summary>
    public string User { get; }

    public string Address { get; }

    public int Port { get; }

    protected ProgramFlags Flags { get; }
}

internal sealed class ControllerManagerOptions : ElectedOptions
{
    public ControllerManagerOptions(ProgramStart start)
        : base(start, ProgramFlags.Parse(start), 10257, "system:kube-controller-manager")
    {
        if (Flags["root-ca-file"] is { } root)
            Trust.Pool(start.Files.Need(root), root);
        if (Flags["service-account-private-key-file"] is { } key && ServiceAccountTokens.ReadKey(start.Files.NeedKey(key)) is null)
            throw new RefusalException($"error reading key for service account token controller: {key}");
        if (Flags["cluster-signing-cert-file"] is { } certificate)
            Trust.Pair(start.Files, certificate, Flags.Need("cluster-signing-key-file")).Dispose();
    }
}

internal sealed class SchedulerOptions(ProgramStart start)
    : ElectedOptions(start, ProgramFlags.Parse(start), 10259, "system:kube-scheduler");

internal sealed class KubeProxyOptions
{
    public KubeProxyOptions(ProgramStart start)
    {
        var flags = ProgramFlags.Parse(start);
        var kubeconfig = flags["kubeconfig"];
        if (flags["config"] is { } path)
        {
            var config = Yaml.Parse(start.Files.NeedText(path)) as JsonObject;
            if (config.Text("kind") != "KubeProxyConfiguration")
                throw new RefusalException(
                    $"Error: failed complete: no kind "
                        + $"\"{config.Text("kind")}\" is registered for version \"{config.Text("apiVersion")}\" in scheme");
            if (config.Text("mode") is { Length: > 0 } mode && mode is not ("iptables" or "ipvs" or "nftables"))
                throw new RefusalException(
                    $"Error: KubeProxyConfiguration.mode: Invalid value: \"{mode}\": must be iptables,ipvs,nftables or blank (blank means "
                        + "the best-available proxy [currently iptables])");
            FeatureGates.Check((config?["featureGates"] as JsonObject ?? []).Select(gate => gate.Key));
            kubeconfig = config.Text("clientConnection", "kubeconfig") ?? kubeconfig;
            PodNetwork = config.Text("clusterCIDR");
        }

        Kubeconfig = kubeconfig is null ? null : new Kubeconfig(start.Files, kubeconfig);
    }

    public Kubeconfig? Kubeconfig { get; }

    /// <summary>Traffic from outside this network is masqueraded.</summary>
    public string? PodNetwork { get; }
}
