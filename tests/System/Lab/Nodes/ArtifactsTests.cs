using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Nodes;

/// <summary>What a folder lacks for a cluster of real Kubernetes.</summary>
public sealed class ArtifactsTests : IDisposable
{
    private static readonly ClusterPlan Plan = new(ClusterSpecReader.Read("kubernetes: { version: v1.36.9 }", "demo"));
    private readonly string folder = Directory.CreateTempSubdirectory("masterplan-artifacts-").FullName;

    [Fact]
    public void Empty_folder_lacks_every_binary_and_image()
    {
        var missing = new Artifacts(folder).Missing(Plan);
        missing.ShouldBe([.. Artifacts.Binaries(Plan), .. Artifacts.Images(Plan)]);
        missing.ShouldContain("https://dl.k8s.io/v1.36.9/bin/linux/amd64/kubelet");
        missing.ShouldContain(url => url.EndsWith("/crictl-v1.33.0-linux-amd64.tar.gz", StringComparison.Ordinal));
        missing.ShouldContain("registry.k8s.io/kube-apiserver:v1.36.9");
        missing.ShouldContain(image => image.StartsWith("registry.k8s.io/coredns/coredns:v", StringComparison.Ordinal));
    }

    [Fact]
    public void File_at_its_upstream_address_and_images_in_archives_of_either_form_are_found()
    {
        Write("binaries/dl.k8s.io/v1.36.9/bin/linux/amd64/kubelet", _ => { });
        var images = Artifacts.Images(Plan);
        Write("images/saved.tar", file => Archive(file, "manifest.json", $$"""[{ "RepoTags": [{{string.Join(',', images.Skip(1).Select(image => $"\"{image.Split('@')[0]}\""))}}] }]"""));
        Write("images/exported.tar", file => Archive(file, "index.json", $$$"""{ "manifests": [{ "annotations": { "io.containerd.image.name": "{{{images[0]}}}" } }] }"""));
        new Artifacts(folder).Missing(Plan).ShouldBe(Artifacts.Binaries(Plan).Skip(1));
    }

    [Fact]
    public async Task What_is_missing_is_downloaded_unless_upstream_names_another_checksum()
    {
        var names = string.Join(',', Artifacts.Images(Plan).Select(image => $"\"{image.Split('@')[0]}\""));
        Write("images/saved.tar", file => Archive(file, "manifest.json", $$"""[{ "RepoTags": [{{names}}] }]"""));
        var artifacts = new Artifacts(folder);
        using var http = new HttpClient(new Upstream(forged: "kubelet"));
        (await Should.ThrowAsync<NodeException>(() => artifacts.FetchAsync(Plan, http))).Message.ShouldContain("kubelet' does not have the checksum");
        artifacts.Missing(Plan).ShouldContain(url => url.EndsWith("/kubelet", StringComparison.Ordinal));

        using var honest = new HttpClient(new Upstream(forged: null));
        await artifacts.FetchAsync(Plan, honest);
        artifacts.Missing(Plan).ShouldBeEmpty();
        Directory.GetFiles(folder, "*.part", SearchOption.AllDirectories).ShouldBeEmpty();
    }

    [Fact]
    public async Task Failed_download_names_the_ways_without_internet_access()
    {
        using var http = new HttpClient(new SocketsHttpHandler { ConnectCallback = (_, _) => throw new IOException("No route") });
        (await Should.ThrowAsync<LabException>(() => new Artifacts(folder).FetchAsync(Plan, http))).Message.ShouldContain("--artifacts FOLDER");
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private void Write(string path, Action<Stream> write)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(folder, path))!);
        using var file = File.Create(Path.Combine(folder, path));
        write(file);
    }

    private static void Archive(Stream file, string name, string content)
    {
        using var tar = new TarWriter(file, leaveOpen: true);
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(content)) });
    }

    /// <summary>Each file contains its own address. Checksums lie beside it, as upstream publishes them.</summary>
    private sealed class Upstream(string? forged) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var url = request.RequestUri!.AbsoluteUri;
            var etcd = NodeArtifacts.EtcdUrl(Plan.Spec);
            var content = url.EndsWith(".sha512", StringComparison.Ordinal) ? Convert.ToHexStringLower(SHA512.HashData(Content(url[..^".sha512".Length])))
                : url.EndsWith("/SHA256SUMS", StringComparison.Ordinal) ? $"{Convert.ToHexStringLower(SHA256.HashData(Content(etcd)))}  {Path.GetFileName(etcd)}"
                : forged is not null && url.EndsWith(forged, StringComparison.Ordinal) ? "something else" : url;
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent(content) });
        }

        private static byte[] Content(string url) => Encoding.UTF8.GetBytes(url);
    }
}
