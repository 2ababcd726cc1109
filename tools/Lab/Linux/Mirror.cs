using System.Formats.Tar;
using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Masterplan.Lab.Linux;

/// <summary>
/// The mirror that nodes download their binaries from, as the spec's <c>artifacts.mirror</c> names it: the files of a folder, each at its
/// upstream address.
/// </summary>
internal sealed class Mirror : IAsyncDisposable
{
    private const int Port = 8080;
    private const string Closed = "/closed";

    private readonly WebApplication app;
    private readonly IReadOnlyDictionary<string, string> files;

    private Mirror(WebApplication app, IReadOnlyDictionary<string, string> files) => (this.app, this.files) = (app, files);

    public static string Address => $"http://{Switch.Address}:{Port}";

    /// <summary>The same files, for those who log in.</summary>
    public static string ClosedAddress => Address + Closed;

    public static RegistryLogin Login { get; } = new("ci", "it's a $ecret");

    /// <summary>SHA-512 of each artifact by upstream address.</summary>
    public required IReadOnlyDictionary<string, string> Checksums { get; init; }

    /// <summary>Starts to serve a folder.</summary>
    /// <param name="folder">Its files lie below the names of the hosts that upstream serves them from.</param>
    public static async Task<Mirror> StartAsync(string folder)
    {
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .ToDictionary(file => $"https://{Path.GetRelativePath(folder, file)}", StringComparer.Ordinal);
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Parse(Switch.Address), Port));
        var app = builder.Build();
        var checksums = files.ToDictionary(file => file.Key, file => Sha512(file.Value), StringComparer.Ordinal);
        var mirror = new Mirror(app, files) { Checksums = checksums };
        app.Run(mirror.AnswerAsync);
        await app.StartAsync();
        return mirror;
    }

    /// <summary>Fills a folder with stand-ins and Debian's programs for a cluster.</summary>
    public static void Fill(string folder, ClusterSpec spec, BaseImage image, params IReadOnlyList<KubernetesVersion> versions)
    {
        Write(NodeArtifacts.EtcdUrl(spec), Archive(
            [.. NodeArtifacts.EtcdPrograms.Select(program => (
                $"{NodeArtifacts.EtcdFolder(spec)}/{program}",
                File.ReadAllBytes($"{(program == "etcd" ? PackedFolder.Recipe : image.Etcd)}/{program}")))]));
        Write(
            NodeArtifacts.CniPluginsUrl(spec),
            Archive([.. NodeArtifacts.CniPlugins.Select(plugin =>
                ($"./{plugin}", File.ReadAllBytes($"{image.Disk}/usr/lib/stand-ins/cni/{plugin}")))]));
        foreach (var version in versions)
            Write(NodeArtifacts.KubeletUrl(version), StandIns.Program("kubelet", version.ToString()));
        Write(NodeArtifacts.FlanneldUrl(spec), StandIns.Program("flanneld", spec.Network.FlannelVersion));
        Write(NodeArtifacts.FlannelCniPluginUrl(spec), File.ReadAllBytes($"{PackedFolder.Recipe}/flannel"));

        void Write(string url, byte[] content)
        {
            var file = Path.Combine(folder, url["https://".Length..]);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllBytes(file, content);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private Task AnswerAsync(HttpContext context)
    {
        var isClosed = context.Request.Path.StartsWithSegments(Closed, out var path);
        var isRefused = isClosed && context.Request.Headers.Authorization != Login.Basic();
        if (!isRefused && files.TryGetValue($"https:/{(isClosed ? path : context.Request.Path)}", out var file))
            return context.Response.SendFileAsync(file, context.RequestAborted);
        context.Response.StatusCode = isRefused ? StatusCodes.Status401Unauthorized : StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }

    private static string Sha512(string file)
    {
        using var content = File.OpenRead(file);
        return Convert.ToHexStringLower(SHA512.HashData(content));
    }

    private static byte[] Archive(IReadOnlyList<(string Name, byte[] Content)> entries)
    {
        using var buffer = new MemoryStream();
        using (var compressed = new GZipStream(buffer, CompressionLevel.Fastest, leaveOpen: true))
        using (var tar = new TarWriter(compressed))
        {
            foreach (var (name, content) in entries)
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name)
                {
                    DataStream = new MemoryStream(content),
                    Mode = (UnixFileMode)Convert.ToInt32("755", 8),
                });
        }

        return buffer.ToArray();
    }
}
