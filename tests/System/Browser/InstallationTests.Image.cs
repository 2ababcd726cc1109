using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Browser;

/// <summary>The image, the SBOM and the signature of a release.</summary>
public sealed partial class InstallationTests
{
    private const string Exoscale = "EXOSCALE_API_KEY=EXOtest EXOSCALE_API_SECRET=secret EXOSCALE_API_ENDPOINT=http://127.0.0.1:1/v2";

    [Fact]
    public async Task A_second_container_reads_the_cluster_that_the_first_has_built()
    {
        await using var image = await UnpackedImage.OfAsync(release.Folder);

        var built = await image.RunAsync("masterplan bootstrap demo --speed 200", "/data", "/keys");
        var read = await image.RunAsync("""
            id -u; ssh -V; touch /program/changed || masterplan rehearsal start
            masterplan status demo
            kubectl --kubeconfig "$(masterplan kubeconfig demo --path)" wait --for=condition=Ready nodes --all
            """, "/data", "/keys");

        built.ShouldContain(" succeeded: ");
        read.ShouldStartWith("1654\nOpenSSH");
        read.ShouldContain("Read-only file system");
        read.Split('\n').Count(line => line.EndsWith("condition met", StringComparison.Ordinal)).ShouldBe(6, read);
    }

    [Fact]
    public async Task The_server_of_the_image_passes_its_health_check()
    {
        await using var image = await UnpackedImage.OfAsync(release.Folder);
        var config = JsonNode.Parse(await File.ReadAllTextAsync(Repository.PathOf("ops/image/config.json"), TestContext.Current.CancellationToken))!;
        var serve = string.Join(' ', config["Cmd"]!.AsArray());
        var check = string.Join(' ', config["Healthcheck"]!["Test"]!.AsArray().Skip(1));

        var printed = await image.RunAsync($"masterplan {serve} & until {check}; do kill -0 $!; sleep 1; done; echo healthy", "/data", "/keys");

        printed.ShouldEndWith("healthy\nexit code 0\n");
    }

    /// <summary>Trivy recognizes Debian only by the first file.</summary>
    [Fact]
    public async Task The_image_has_the_files_that_scanners_read()
    {
        await using var image = await UnpackedImage.OfAsync(release.Folder);

        var printed = await image.RunAsync("grep . /etc/debian_version && grep ^ID= /etc/os-release && grep ^Source: /var/lib/dpkg/status.d/libc6");

        printed.ShouldEndWith("Source: glibc\nexit code 0\n");
    }

    /// <summary>The container has no network, so nothing reaches a cloud.</summary>
    [Theory]
    [InlineData("/data", "/keys")]
    [InlineData("/keys", "/data")]
    public async Task A_container_without_a_volume_builds_nothing_on_Exoscale(string mounted, string missing)
    {
        await using var image = await UnpackedImage.OfAsync(release.Folder);
        image.IsReadOnly = false;

        var printed = await image.RunAsync($"{Exoscale} masterplan bootstrap prod --yes", mounted);

        printed.ShouldContain($"{missing}: It is not on a volume");
        printed.ShouldEndWith("exit code 2\n");
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("masterplan-*-linux-x64.oci.tar", false)]
    [InlineData("SHA256SUMS", false)]
    public async Task The_verification_of_the_manual_fails_after_one_changed_byte(string changed, bool passes)
    {
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs", "installing.md"), TestContext.Current.CancellationToken);
        var verification = page.Split("```bash\n")[1].Split("```")[0];
        using var user = new UserShell();
        await user.RunAsync($"cp '{release.Folder}'/{{SHA256SUMS*,*.oci.tar}} .; cp '{release.PublicKey}' signer.pub");
        await user.RunAsync($"for file in {changed}; do printf '~' | dd of=\"$file\" bs=1 seek=9 conv=notrunc; done");

        var (code, output, errors) = await user.TryAsync(verification);

        (code == 0).ShouldBe(passes, output + errors);
    }

    [Fact]
    public async Task The_sbom_names_each_assembly_of_Studio_and_each_package()
    {
        var bom = JsonNode.Parse(await UserShell.AdministerAsync("cat \"$1\"/*.cdx.json", release.Folder))!;
        var versions = bom["components"]!.AsArray().ToLookup(one => (string)one!["name"]!, one => (string)one!["version"]!);
        var files = await UserShell.AdministerAsync("tar -tzf \"$1\"/masterplan-*-linux-x64.tar.gz", release.Folder);

        // Each name ends with a fingerprint.
        var assemblies = files.Split('\n').Where(file => file.EndsWith(".wasm", StringComparison.Ordinal))
            .Select(file => Path.GetFileNameWithoutExtension(Path.GetFileNameWithoutExtension(file)));

        assemblies.Where(name => !versions.Contains(name)).Distinct().ShouldBe(["dotnet.native"]);
        versions["Elsa.Studio.Workflows"].ShouldBe(versions["@elsa-workflows/elsa-studio-wasm"]);
        string[] others = ["Jint", "Microsoft.NETCore.App.Runtime.linux-x64", "k8s.io/kubernetes", "openssh-client", "libc6"];
        others.ShouldAllBe(name => versions.Contains(name));
    }
}
