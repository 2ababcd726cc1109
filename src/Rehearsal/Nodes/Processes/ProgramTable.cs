using Masterplan.Rehearsal.Kubernetes.Components;
using Masterplan.Rehearsal.Kubernetes.Http;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Nodes.Pods;

namespace Masterplan.Rehearsal.Nodes.Processes;

/// <summary>A program runs until it is stopped, or fails with a <see cref="RefusalException"/>.</summary>
internal static class ProgramTable
{
    /// <summary>Null for programs that only have to run.</summary>
    public static Func<ProcessContext, CancellationToken, Task>? Find(string program) => program switch
    {
        "etcd" => EtcdProgram.Run,
        "flanneld" or "flannel" => FlanneldProgram.Run,
        "containerd" => Containerd,
        "kubelet" => KubeletProgram.Run,
        "kube-apiserver" => ApiServerProgram.Run,
        "kube-controller-manager" => (context, stop) => ElectedComponent.Run(context, new ControllerManagerOptions(context), stop),
        "kube-scheduler" => (context, stop) => ElectedComponent.Run(context, new SchedulerOptions(context), stop),
        "kube-proxy" => KubeProxy,
        "haproxy" => HaproxyProgram.Run,
        "cilium-agent" => CiliumAgent,
        _ => null,
    };

    private static Task Containerd(ProcessContext context, CancellationToken stop)
    {
        if (context.Arguments is ["--config", var config] && config != "/usr/share/containerd/config.toml")
            context.Files.Need(config);
        return context.Serve(stop);
    }

    private static async Task KubeProxy(ProcessContext context, CancellationToken stop)
    {
        _ = new KubeProxyOptions(context);
        await context.Impose(LatencySteps.PodStart, 2, stop);
        context.Listen("127.0.0.1", 10249);
        await context.Serve(stop);
    }

    /// <summary>The node becomes Ready when the agent has written the CNI configuration.</summary>
    private static async Task CiliumAgent(ProcessContext context, CancellationToken stop)
    {
        var (host, port) = (context.Environment["KUBERNETES_SERVICE_HOST"], context.Environment["KUBERNETES_SERVICE_PORT"]);
        if (context.World.Network.Connect<ApiServer>(context.Machine, host, int.Parse(port)) is null)
            throw new RefusalException($"dial tcp {host}:{port}: connect: connection refused");
        await context.Impose(LatencySteps.AddOnStart, 5, stop);
        context.Machine.Disk.WriteText(context.Disk.Outside("/host/etc/cni/net.d/05-cilium.conflist")!, "{}\n");
        await context.Serve(stop);
    }
}

/// <summary>Returns a program's version, or fails as its execution would.</summary>
internal static class Binaries
{
    /// <summary>The exit code that systemd reports for it.</summary>
    public const int CannotExecute = 203;

    private static readonly string[] OfTheSystem = ["/usr/", "/bin/", "/sbin/"];

    public static string Check(SimulatedMachine machine, string path)
    {
        if (!path.StartsWith('/'))
            return "0.0.0";
        if (machine.Disk.IsFile(path))
        {
            return machine.Disk.Entry(path).IsExecutable()
                ? machine.Artifacts.VersionOf(path) ?? "0.0.0"
                : throw new RefusalException($"{path}: Permission denied", CannotExecute);
        }

        return OfTheSystem.Any(p => path.StartsWith(p, StringComparison.Ordinal))
            ? Path.GetFileName(path) is "containerd" ? "2.3.5" : "3.5.16"
            : throw new RefusalException($"Failed to locate executable {path}: No such file or directory", CannotExecute);
    }
}
