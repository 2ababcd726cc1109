using System.Formats.Tar;
using System.Globalization;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Artifacts;

namespace Masterplan.Lab.Linux;

/// <summary>
/// A folder with the real programs of nodes: <c>binaries/</c> by upstream address, and <c>images/</c> with archives of container images.
/// </summary>
internal sealed class Artifacts(string folder)
{
    /// <summary>The version in Flatcar 4757.2.4.</summary>
    private const string FlatcarContainerd = "2.3.5";
    private const string ContainerdReleases = "https://github.com/containerd/containerd/releases/download";

    /// <summary>The version in Flatcar 4757.</summary>
    private const string Crictl =
        "https://github.com/kubernetes-sigs/cri-tools/releases/download/v1.33.0/crictl-v1.33.0-linux-amd64.tar.gz";
    private const string Runc = "https://github.com/opencontainers/runc/releases/download/v1.3.6/runc.amd64";

    /// <summary>Its path; relative ones count from where <c>./lab</c> was called.</summary>
    public string Folder { get; } = Path.GetFullPath(
        folder, Environment.GetEnvironmentVariable("LAB_FOLDER") ?? Environment.CurrentDirectory);

    /// <summary>The folder with the programs of the conformance tests.</summary>
    public string Conformance => $"{Folder}/conformance";

    public PackedFolder Packed => new(Folder);

    /// <summary>What Flatcar brings, and Debian has only older.</summary>
    private static readonly IReadOnlyList<string> OfSystem = [ContainerdUrl(FlatcarContainerd), Crictl, Runc];

    /// <summary>The upstream addresses of the binaries that a cluster needs.</summary>
    public static IReadOnlyList<string> Binaries(ClusterPlan plan) => [.. Of(plan).Binaries, .. OfSystem];

    /// <summary>The container images that a cluster needs.</summary>
    public static IReadOnlyList<string> Images(ClusterPlan plan) => Of(plan).Images;

    /// <summary>What the folder lacks for a cluster.</summary>
    public IReadOnlyList<string> Missing(ClusterPlan plan) =>
        [.. Binaries(plan).Where(url => !File.Exists(PathOf(url))), .. Lacking(Images(plan))];

    /// <summary>The same, but any version of containerd will do.</summary>
    public IReadOnlyList<string> Demanded(ClusterPlan plan)
    {
        var replaced = ChooseContainerd() == FlatcarContainerd ? null : ContainerdUrl(FlatcarContainerd);
        return [.. Missing(plan).Where(url => url != replaced)];
    }

    /// <summary>Also with the add-on that a running lab can get by a later spec.</summary>
    public static ClusterPlan WithAutoscaler(ClusterPlan plan) =>
        new(plan.Spec with { AddOns = plan.Spec.AddOns with { Autoscaler = "localhost:8443" } });

    /// <summary>Those of the images that no archive in the folder contains.</summary>
    public IEnumerable<string> Lacking(IEnumerable<string> images)
    {
        var archived = Archives().SelectMany(Names).ToHashSet(StringComparer.Ordinal);
        return images.Where(image => !archived.Contains(image.Split('@')[0]));
    }

    /// <summary>Downloads what the folder lacks for a cluster. Binaries are compared with upstream's checksums.</summary>
    public async Task FetchAsync(ClusterPlan plan, HttpClient http)
    {
        foreach (var missing in Missing(plan))
        {
            Console.WriteLine($"Downloading {missing} …");
            var isBinary = missing.StartsWith("https://", StringComparison.Ordinal);
            var file = isBinary ? PathOf(missing) : $"{Folder}/images/{missing.Split('@')[0].Replace('/', '_').Replace(':', '_')}.tar";
            var part = $"{file}.part";
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.Delete(part);
            await (isBinary ? SaveAsync(missing, part, http) : PullAsync(missing, part));
            File.Move(part, file);
        }
    }

    /// <summary>Makes the nodes' programs of it. What is made is kept for the next lab.</summary>
    /// <exception cref="LabException">Something is missing.</exception>
    public async Task<NodeSoftware> ProvideAsync(ClusterPlan plan)
    {
        var containerd = ChooseContainerd();
        if (Demanded(plan) is { Count: > 0 } missing)
            throw new LabException($"'{Folder}' lacks what nodes need:\n{string.Join('\n', missing)}");
        if (Packed.Parts is { } parts)
            Console.Write($"The nodes run these parts from '{Folder}':\n{parts}");
        else if (containerd != FlatcarContainerd)
            Console.Error.WriteLine($"Warning: the nodes get containerd {containerd}, but Flatcar has {FlatcarContainerd}.");
        var files = new DirectoryInfo(Folder).GetFiles("*", SearchOption.AllDirectories)
            .Where(file => file.DirectoryName != Conformance).OrderBy(file => file.FullName, StringComparer.Ordinal);
        var key = string.Concat(files.Select(
            file => string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}\n")));
        string[] programs = [PathOf(ContainerdUrl(containerd)), PathOf(Crictl), PathOf(Runc)];
        var pinned = Images(WithAutoscaler(plan)).Where(image => image.Contains('@', StringComparison.Ordinal)).ToList();
        var built = await BaseImage.BuildOnceAsync("Real", key, [Folder, .. programs, .. pinned.Except(Lacking(pinned))]);
        return new($"{Folder}/binaries", Packed.Parts is null ? [] : StandIns.Binds, built);
    }

    private static string ContainerdUrl(string version) =>
        $"{ContainerdReleases}/v{version}/containerd-static-{version}-linux-amd64.tar.gz";

    /// <summary>Flatcar's version, unless the folder has only another one.</summary>
    private string ChooseContainerd()
    {
        var releases = new DirectoryInfo(PathOf(ContainerdReleases));
        if (!releases.Exists)
            return FlatcarContainerd;

        return releases.GetDirectories()
            .Select(release => release.Name.TrimStart('v'))
            .Prepend(FlatcarContainerd)
            .FirstOrDefault(version => File.Exists(PathOf(ContainerdUrl(version))), FlatcarContainerd);
    }

    private static async Task SaveAsync(string url, string file, HttpClient http)
    {
        await using var target = File.Create(file);
        try
        {
            // Masterplan has the checksums of manifests.
            if (OfSystem.Contains(url) || url.EndsWith(".yaml", StringComparison.Ordinal))
                await (await http.GetStreamAsync(url)).CopyToAsync(target);
            else
                await new UpstreamArtifacts(http).CopyAsync(url, target);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            throw new LabException($"Downloading '{url}' failed: {exception.Message}\n"
                + "Without internet access, bootstrap with `--artifacts FOLDER` or `--stand-ins`.");
        }
    }

    private static async Task PullAsync(string image, string file)
    {
        var (tagged, digest) = (image.Split('@')[0], image.Contains('@', StringComparison.Ordinal));
        var source = digest ? $"{tagged[..tagged.LastIndexOf(':')]}@{image.Split('@')[1]}" : image;
        await Tool.OutputAsync(
            "skopeo",
            new Dictionary<string, string>(),
            "--insecure-policy", "--override-os=linux", "--override-arch=amd64", "copy",
            $"docker://{source}",
            $"docker-archive:{file}:{tagged}");
    }

    public string PathOf(string url) => $"{Folder}/binaries/{url["https://".Length..]}";

    private string[] Archives() => Directory.Exists($"{Folder}/images") ? Directory.GetFiles($"{Folder}/images", "*.tar") : [];

    /// <summary>The images in an archive, as `docker save` and `ctr images export` name them.</summary>
    private static IEnumerable<string> Names(string archive)
    {
        using var tar = new TarReader(File.OpenRead(archive));
        while (tar.GetNextEntry() is { } entry)
        {
            var names = entry.Name switch
            {
                "manifest.json" => JsonNode.Parse(entry.DataStream!)!.AsArray().SelectMany(image => image!["RepoTags"]?.AsArray() ?? []),
                "index.json" =>
                    JsonNode.Parse(entry.DataStream!)!["manifests"]!.AsArray()
                        .Select(image => image!["annotations"]?["io.containerd.image.name"]),
                _ => [],
            };
            foreach (var name in names.OfType<JsonNode>())
                yield return name.GetValue<string>();
        }
    }

    private static ClusterArtifacts Of(ClusterPlan plan) =>
        ClusterArtifacts.Of(plan, KubernetesVersion.Parse(plan.Spec.Kubernetes.Version));
}
