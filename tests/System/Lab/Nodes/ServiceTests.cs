using System.Globalization;
using System.Text.RegularExpressions;
using Masterplan.Lab.Linux;
using Masterplan.Tests.Support;

namespace Masterplan.Lab.Tests.Nodes;

/// <summary>The unit of ops/systemd under a real systemd, installed with the commands of docs/installing.md.</summary>
[Trait("Length", "long")]
public sealed partial class ServiceTests(LabCluster lab) : IClassFixture<LabCluster>
{
    private const string Name = "lab-master-1";

    [LabFact]
    public async Task The_hardened_service_builds_a_cluster_as_its_own_user_and_survives_a_crash()
    {
        await InstallAsync();
        await UntilReadyAsync();
        var process = await MainProcessAsync();
        (await RunAsync($"stat -c %U /proc/{process}")).ShouldBe("masterplan");
        (await RunAsync($"grep -E '^(CapBnd|NoNewPrivs|Seccomp):' /proc/{process}/status | cut -f2")).ShouldBe("0000000000000000\n1\n2");
        (await RunAsync($"findmnt --task {process} --noheadings --output OPTIONS --target /etc | tail -n 1")).ShouldStartWith("ro,");

        var built = await RunAsync("""
            echo '{ masters: { count: 1 }, workers: { count: 1 } }' >/etc/masterplan/demo.yaml; chmod a+r /etc/masterplan/demo.yaml
            cd /root; masterplanctl bootstrap demo --spec /etc/masterplan/demo.yaml
            """);
        built.ShouldContain("$(masterplanctl kubeconfig demo --path");
        (await MainProcessAsync()).ShouldBe(process);
        (await RunAsync("stat -c '%U %a' /var/lib/masterplan /var/lib/masterplan-keys")).ShouldBe("masterplan 700\nmasterplan 700");
        (await RunAsync("find /var/lib/masterplan* ! -user masterplan")).ShouldBeEmpty();
        (await RunAsync("find /var/lib/masterplan* -name 'key-*.xml' -printf '%h\n'")).ShouldBe("/var/lib/masterplan-keys");

        await RunAsync($"kill -9 {process}");
        await LabCluster.UntilAsync("the restart", async () => await MainProcessAsync() is not "0" and var next && next != process);
        await UntilReadyAsync();
        (await RunAsync("masterplanctl backup demo")).ShouldContain("succeeded");

        var rating = await RunAsync("systemd-analyze security masterplan | tail -n 1");
        TestContext.Current.TestOutputHelper!.WriteLine(rating);
        double.Parse(Exposure().Match(rating).Value, CultureInfo.InvariantCulture).ShouldBeLessThanOrEqualTo(2, rating);

        (await RunAsync("systemctl stop masterplan; systemctl show --value -p Result masterplan")).ShouldBe("success");
        (await RunAsync("masterplanctl ssh-key demo")).ShouldContain("PRIVATE KEY");

        await RunAsync("echo \"MASTERPLAN_SERVE_OPTIONS='--urls nowhere'\" >>/etc/masterplan/environment; systemctl start masterplan");
        await LabCluster.UntilAsync(
            "the refusal of a wrong setting", async () => await RunAsync("systemctl show --value -p SubState masterplan") == "failed");
    }

    /// <summary>The checkout's program takes the place of the archive, whose build needs registries that the lab cannot reach.</summary>
    private async Task InstallAsync()
    {
        (await lab.RunAsync(Name, "true")).Succeeded.ShouldBeTrue();

        // Here the node stands for an ordinary server, and not for Flatcar.
        await RunAsync("mount -o remount,bind,rw /usr");
        await RunAsync("mkdir -p /etc/dotnet; echo /opt/dotnet >/etc/dotnet/install_location");
        var folder = $"{lab.Node(Name).Root}/opt/masterplan";
        await Tool.RunAsync("cp", "-rT", Path.GetDirectoryName(LabCloud.Program)!, folder);
        await Tool.RunAsync("cp", "-r", Repository.PathOf("ops", "systemd"), folder);
        await Tool.RunAsync("chmod", "-R", "a+rX", folder);
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs", "installing.md"), TestContext.Current.CancellationToken);
        await RunAsync(Commands().Matches(page).Single().Groups[1].Value);
    }

    private Task UntilReadyAsync() => LabCluster.UntilAsync(
        "the server is ready",
        async () => (await lab.RunAsync(Name, "curl", "--silent", "--fail", "http://127.0.0.1:5080/health/ready")).Succeeded,
        JournalAsync, seconds: 120);

    private Task<string> MainProcessAsync() => RunAsync("systemctl show --value -p MainPID masterplan");

    private async Task<string> RunAsync(string script)
    {
        var (code, output, error) = await lab.Node(Name).TryAsync(
            "env", "-i", "PATH=/usr/local/sbin:/usr/sbin:/usr/bin", "bash", "-euo", "pipefail", "-c", script);
        if (code != 0)
            Assert.Fail($"{script}\nended with {code}:\n{output}\n{error}\n{await JournalAsync()}");
        return output.Trim();
    }

    private Task<string> JournalAsync() => lab.Node(Name).RunAsync("journalctl", "--unit", "masterplan", "--lines", "30", "--no-pager");

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Commands();

    [GeneratedRegex(@"\d+\.\d")]
    private static partial Regex Exposure();
}
