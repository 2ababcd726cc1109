using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Browser;

/// <summary>The main job from the files of a release, outside the checkout. Making the release takes minutes.</summary>
[Trait("Length", "long")]
[Collection(nameof(AfterOtherWindows))]
public sealed partial class InstallationTests(Chromium chromium, InstallationTests.Release release) : IClassFixture<InstallationTests.Release>
{
    private const string Password = "a long first password";

    [Fact]
    public async Task The_tool_does_the_main_job()
    {
        using var user = new UserShell();
        user.Variables["PATH"] = $"{user.Home}/.dotnet/tools:{user.Variables["DOTNET_ROOT"]}:/usr/bin:/bin";
        await user.RunAsync($"cd '{release.Folder}'; dotnet tool install --global Masterplan --source .");
        await MainJobAsync(user, "tool", runtime: user.Variables["DOTNET_ROOT"]);
    }

    [Fact]
    public async Task The_archive_does_the_main_job_without_dotnet()
    {
        using var user = new UserShell();
        await user.RunAsync($"""
            mkdir 'my programs'
            tar -xzf '{release.Folder}'/masterplan-*-{Release.Runtime}.tar.gz -C 'my programs' --strip-components 1
            chmod -R a-w 'my programs'
            ln -s '../my programs/masterplan' "$(command -v kubectl)" bin/
            [ -x 'my programs/systemd/masterplanctl' ]
            for link in $(grep -oP '\]\(\K(?!http)[^)#]+' 'my programs/README.md'); do ls "my programs/$link" >/dev/null; done
            """);
        user.Variables["PATH"] = $"{user.Home}/bin";
        user.Variables.Remove("DOTNET_ROOT");
        await MainJobAsync(user, "archive", runtime: $"{user.Home}/my programs");
    }

    [Fact]
    public async Task The_sample_builds_against_the_package_and_registers_a_new_worker_once_although_the_host_is_killed()
    {
        using var user = new UserShell();
        await using var inventory = await Inventory.StartAsync();
        await user.RunAsync($"mkdir program; tar -xzf '{release.Folder}'/masterplan-*-{Release.Runtime}.tar.gz -C program --strip-components 1");
        await UserShell.AdministerAsync("""
            cp -r "$1/samples/Inventory" "$2/sample"
            # A package of the same version may be in the cache.
            NUGET_PACKAGES="$2/packages" PATH="$2/program:$PATH" MASTERPLAN_DATA="$2/sample/data" MASTERPLAN_KEYS="$2/sample/keys" "$2/sample/test" "$3"
            """, Repository.Root, user.Home, release.Folder);
        user.Variables["PATH"] = $"{user.Home}/program:/usr/bin:/bin";
        user.Variables["MASTERPLAN_ACTIVITIES"] = $"{user.Home}/sample/bin/activities";
        user.Variables["MASTERPLAN_ALLOW_PRIVATE_ADDRESSES"] = "true";
        user.Variables.Remove("DOTNET_ROOT");
        try
        {
            await user.RunAsync("masterplan bootstrap demo --spec small.yaml --speed 200; mkdir edited");
            await File.WriteAllTextAsync($"{user.Home}/edited/worker-configure.json", inventory.InWorkerAdd(), TestContext.Current.CancellationToken);
            await user.RunAsync("masterplan workflows apply edited");

            (await user.RunAsync("masterplan worker-add demo --workers 2 --dry-run")).ShouldContain("Register 'demo-worker-2' in the inventory");
            inventory.Registrations.ShouldBeEmpty();
            using (var host = user.Start("masterplan worker-add demo --workers 2 >/dev/null"))
            {
                await inventory.FirstRegistration.WaitAsync(UserShell.Guard, TestContext.Current.CancellationToken);
                host.Kill();
                await host.WaitForExitAsync(CancellationToken.None);
            }

            (await user.RunAsync("masterplan worker-add demo --workers 2")).ShouldContain("succeeded");
            inventory.Registrations.ShouldHaveSingleItem().Key.ShouldBe("demo-worker-2");
            await OpenStudioAsync(user, "sample", "worker-configure", async designer =>
                await designer.SelectAsync(await designer.AddAsync("Inventory", "Register node", 500, 300)));
        }
        finally
        {
            await user.RunAsync("masterplan rehearsal stop");
        }
    }

    /// <summary>Bytes 18 and 19 of an ELF file name its machine.</summary>
    [Theory]
    [InlineData("linux-x64", "3e00")]
    [InlineData("linux-arm64", "b700")]
    public async Task Native_files_are_those_of_their_architecture(string runtime, string machine)
    {
        var machines = await UserShell.AdministerAsync("""
            folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT; cd "$folder"
            tar -xzf "$1"/masterplan-*-"$2".tar.gz --strip-components 1
            unzip -qj "$1"/Masterplan.[0-9]*.nupkg "tools/*/runtimes/$2/native/libe_sqlite3.so" -d tool
            for file in masterplan libcoreclr.so libe_sqlite3.so tool/libe_sqlite3.so; do od -An -tx1 -j18 -N2 "$file" | tr -d ' '; done
            """, release.Folder, runtime);
        machines.Split('\n', StringSplitOptions.RemoveEmptyEntries).ShouldBe([machine, machine, machine, machine]);
    }

    /// <summary>A precompiled assembly for Linux has the number of its machine, combined with 0x7B79.</summary>
    [Theory]
    [InlineData("linux-x64", Machine.Amd64)]
    [InlineData("linux-arm64", Machine.Arm64)]
    public async Task Precompiled_code_is_that_of_its_architecture(string runtime, Machine machine)
    {
        var encoded = await UserShell.AdministerAsync("""
            tar -xzOf "$1"/masterplan-*-"$2".tar.gz --wildcards '*/Masterplan.Exoscale.dll' | base64
            """, release.Folder, runtime);
        using var assembly = new MemoryStream(Convert.FromBase64String(encoded));

        ((int)new PEHeaders(assembly).CoffHeader.Machine).ShouldBe((int)machine ^ 0x7B79);
    }

    [Fact]
    public async Task The_checksums_cover_every_file()
    {
        var verified = await UserShell.AdministerAsync("cd \"$1\"; sha256sum --check SHA256SUMS | cut -d: -f1", release.Folder);
        var files = Directory.GetFiles(release.Folder).Select(Path.GetFileName).Except(["SHA256SUMS", "SHA256SUMS.sig"]);
        verified.Split('\n', StringSplitOptions.RemoveEmptyEntries).ShouldBe(files, ignoreOrder: true);
    }

    private async Task MainJobAsync(UserShell user, string form, string runtime)
    {
        try
        {
            var next = UserShell.NextOf(await user.RunAsync("masterplan bootstrap demo --spec small.yaml --speed 200"));
            next.ShouldContain("$(masterplan kubeconfig demo --path");
            await user.RunAsync("masterplan worker-add demo --workers 2");
            await user.RunAsync("masterplan upgrade demo --to v1.37.1");
            var nodes = (await user.RunAsync($"cd /; {next}")).Split('\n', StringSplitOptions.RemoveEmptyEntries)[1..];
            nodes.Select(node => node.Split(' ')[0]).ShouldBe(["demo-master-1", "demo-worker-1", "demo-worker-2"]);
            nodes.ShouldAllBe(node => node.Contains(" Ready ") && node.Contains("v1.37.1"));

            var rehearsal = JsonNode.Parse(await user.RunAsync("masterplan rehearsal status --json"))!["pid"];
            var libraries = await user.RunAsync($"/bin/grep libcoreclr /proc/{rehearsal}/maps");
            libraries.ShouldContain(runtime);
            await OpenStudioAsync(user, form, "worker-add", _ => Task.CompletedTask);
        }
        finally
        {
            await user.RunAsync("masterplan rehearsal stop");
        }
    }

    private async Task OpenStudioAsync(UserShell user, string form, string workflow, Func<Designer, Task> draw)
    {
        var address = new Uri($"http://127.0.0.1:{FreePort()}");
        user.Variables["MASTERPLAN_ADMIN_PASSWORD"] = Password;
        using var server = user.Start($"masterplan serve --urls {address}");
        try
        {
            await UntilServingAsync(server);
            await using var window = await Window.OpenAsync(chromium, address, "admin", Password);
            var designer = new Designer(window);
            await designer.OpenAsync(workflow);
            await designer.Node("Start").WaitForAsync();
            await draw(designer);
            await window.ShootAsync($"installed-{form}");
            window.Errors.ShouldBeEmpty();
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static async Task UntilServingAsync(Process server)
    {
        var token = TestContext.Current.CancellationToken;
        while (await server.StandardOutput.ReadLineAsync(token).AsTask().WaitAsync(UserShell.Guard, token) is { } line)
            if (line.StartsWith("Executing the runs", StringComparison.Ordinal))
                return;
        Assert.Fail($"The server ended: {await server.StandardError.ReadToEndAsync(token)}");
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    /// <summary>Made from a clone of the last commit, or copied from the folder that MASTERPLAN_RELEASE names.</summary>
    public sealed class Release : IAsyncLifetime
    {
        private readonly UserShell _maker = new();

        public static string Runtime => RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux-arm64" : "linux-x64";

        public string Folder => $"{_maker.Home}/release";

        public string PublicKey => $"{Folder} key.pub";

        public async ValueTask InitializeAsync() => await UserShell.AdministerAsync("""
            ssh-keygen -q -t ed25519 -N '' -f "$2 key"
            if [ -n "${MASTERPLAN_RELEASE:-}" ]; then
                cp -r "$MASTERPLAN_RELEASE" "$2"
                ssh-keygen -Y sign -n file -f "$2 key" <"$2/SHA256SUMS" >"$2/SHA256SUMS.sig"
            else
                git clone --quiet "file://$1" "$2 clone"
                # No package registry has the kubectl that a release needs, so conda-forge's stands in, with another version number.
                micromamba create --yes --quiet --no-deps --root-prefix "$2 conda" --prefix "$2 conda/client" \
                    --override-channels --channel conda-forge kubernetes-client=1.34.3
                minor=$(grep -oP '^kubectl_version=v\K1\.[0-9]+' "$2 clone/release")
                LC_ALL=C sed "s/v1\.34\.3/v$minor.0/g" "$2 conda/client/bin/kubectl" | install /dev/stdin "$2 conda/kubectl"
                "$2 clone/release" --without-elsa --sign "$2 key" --kubectl "$2 conda/kubectl" "$2"
                rm -rf "$2 clone" "$2 conda"
            fi
            chmod -R a+rX "$2"
            """, Repository.Root, Folder);

        public ValueTask DisposeAsync()
        {
            _maker.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
