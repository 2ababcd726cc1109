using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Safeguards.Interlocks;

/// <summary>A program of Kubernetes on a node. While a program emulates an older version, that version counts.</summary>
internal sealed record RunningProgram(string Node, string Name, KubernetesVersion Version)
{
    public const string Kubelet = "kubelet";

    public bool IsApiServer => Name == StaticPods.ApiServer;

    public override string ToString() => $"{Name} {Version} on '{Node}'";
}

/// <summary>The other program is null for a fault of the version itself.</summary>
internal sealed record SkewFault(string Text, RunningProgram? Other = null);

/// <summary>The version skew policy of Kubernetes: https://kubernetes.io/releases/version-skew-policy/.</summary>
internal static class VersionSkew
{
    /// <summary>Minor versions that a kubelet or kube-proxy may be older than an API server.</summary>
    public const int OfNodes = 3;

    /// <summary>The same for API servers, controller managers and schedulers.</summary>
    private const int OfControlPlane = 1;

    /// <summary>The faults that the change would add. Skew between programs that keep their versions is left alone.</summary>
    public static IEnumerable<SkewFault> Check(
        IReadOnlyList<RunningProgram> cluster, string node, IEnumerable<string> programs, KubernetesVersion version, bool isRollback)
    {
        var named = cluster.Where(program => program.Node == node && programs.Contains(program.Name));
        var changing = named.Where(program => program.Version != version).ToList();
        var changed = changing.ConvertAll(program => program with { Version = version });
        var staying = cluster.Except(changing).ToList();
        var masters = cluster.Where(program => program.IsApiServer).Select(program => program.Node).ToHashSet();

        foreach (var program in changing.Where(_ => !isRollback))
        {
            if (OfStep(program, version) is { } fault)
                yield return new(fault);
        }

        foreach (var program in changed)
        {
            foreach (var other in staying)
            {
                if ((OfPair(program, other, masters) ?? OfPair(other, program, masters)) is { } fault)
                    yield return new(fault, other);
            }
        }
    }

    private static string? OfStep(RunningProgram program, KubernetesVersion version)
    {
        // A cluster that is far behind has to pass through versions that are no longer supported.
        var catchesUp = SupportedVersions.HasDropped(program.Version) && SupportedVersions.HasDropped(version);
        if (!SupportedVersions.Has(version) && !catchesUp)
            return $"It is not supported; use {SupportedVersions.Range}.";

        var isOfControlPlane = program.Name == StaticPods.Etcd || StaticPods.ControlPlane.Contains(program.Name);
        if (isOfControlPlane && version.Minor > program.Version.Minor + 1)
            return $"It skips a minor version: go from {program.Version} to a v1.{program.Version.Minor + 1}.x first.";
        if (isOfControlPlane && version.Minor < program.Version.Minor)
            return $"It is older than {program.Version}, and may not read etcd's data. `masterplan rollback` checks that, and goes back.";

        return null;
    }

    private static string? OfPair(RunningProgram client, RunningProgram apiServer, HashSet<string> masters)
    {
        if (!apiServer.IsApiServer || client.Name == StaticPods.Etcd)
            return null;

        var lag = apiServer.Version.Minor - client.Version.Minor;
        var allowed = StaticPods.ControlPlane.Contains(client.Name) ? OfControlPlane : OfNodes;
        if (lag > allowed)
            return $"{client} would be {lag} minor versions older than {apiServer}, and Kubernetes allows {allowed}.";

        // The programs of a master use its own API server.
        var isItsClient = client.Node == apiServer.Node || !masters.Contains(client.Node);
        if (lag < 0 && isItsClient)
        {
            return $"{client} would be newer than {apiServer}, which Kubernetes does not allow. "
                + "Put the upgrade of the masters before this step, or use `masterplan upgrade` or `masterplan rollback`.";
        }

        return null;
    }
}
