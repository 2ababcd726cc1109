using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Lab.Linux;

/// <summary>
/// The programs that Debian has not, played by ours: a folder that nodes see, with the .NET that runs it.
/// </summary>
internal static class StandIns
{
    private const string OnNode = "/opt/stand-ins";

    /// <summary>What container images hold, and crictl: the nodes see them in <c>/opt/images</c>.</summary>
    private static readonly string[] InImages =
        ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "nginx-ingress", "coredns", "crictl"];

    /// <summary>Every program that a stand-in plays.</summary>
    public static IReadOnlyList<string> Names => ["kubelet", "flanneld", .. InImages];

    /// <summary>The arguments of systemd-nspawn that let a node run stand-ins.</summary>
    public static IReadOnlyList<string> Binds => [$"--bind-ro={Published}:{OnNode}", $"--bind-ro={DotNet}:/opt/dotnet"];

    /// <summary>Writes the stand-ins for a cluster of a spec, in these versions, into a folder.</summary>
    public static NodeSoftware Provide(string folder, BaseImage image, ClusterSpec spec, params IReadOnlyList<KubernetesVersion> versions)
    {
        var images = Directory.CreateDirectory($"{folder}/images").FullName;
        var downloads = Directory.CreateDirectory($"{folder}/downloads").FullName;
        foreach (var program in InImages)
        {
            File.WriteAllBytes(Path.Combine(images, program), Program(program));
            File.SetUnixFileMode(Path.Combine(images, program), (UnixFileMode)Convert.ToInt32("755", 8));
        }

        Mirror.Fill(downloads, spec, image, versions);
        return new(downloads, [.. Binds, $"--bind-ro={images}:/opt/images"]);
    }

    /// <summary>The file that is installed under the real program's name.</summary>
    /// <param name="program">The name.</param>
    /// <param name="version">The version that it plays; unset for what a container image holds, whose tag names it.</param>
    public static byte[] Program(string program, string? version = null) => Encoding.UTF8.GetBytes(Script(program, version));

    /// <summary>The folder to which the build publishes the stand-ins. Lab.csproj names it.</summary>
    private static string Published =>
        typeof(StandIns).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(entry => entry.Key == "StandIns").Value!;

    /// <summary>The machine's .NET: the runtime lies in shared/Microsoft.NETCore.App/VERSION below it.</summary>
    private static string DotNet => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

    private static string Script(string program, string? version) => $"""
        #!/bin/sh
        export DOTNET_EnableDiagnostics=0 DOTNET_GCgen0size=0x200000 DOTNET_TieredPGO=0 DOTNET_TC_CallCounting=0
        export DOTNET_EnableWriteXorExecute=0 MALLOC_ARENA_MAX=1
        {(version is null ? "" : $"export STAND_IN_VERSION={version.TrimStart('v')}")}
        exec /opt/dotnet/dotnet {OnNode}/Masterplan.StandIns.dll {program} "$@"

        """;
}
