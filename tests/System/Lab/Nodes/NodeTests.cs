using System.Text;
using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Commands;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Tests.Support;

namespace Masterplan.Lab.Tests.Nodes;

/// <summary>The door to a node, on real ones: OpenSSH, sudo, systemd, Ignition.</summary>
public sealed partial class NodeTests(LabCluster lab) : IClassFixture<LabCluster>
{
    private const string Name = "lab-master-1";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [LabFact]
    public async Task First_boot_makes_of_the_user_data_what_it_says()
    {
        (await lab.RunAsync(Name, "hostname")).Output.Trim().ShouldBe(Name);
        (await lab.RunAsync(Name, "systemctl", "is-enabled", "locksmithd.service")).Output.Trim().ShouldBe("masked");
        (await lab.RunAsync(Name, "cat", "/proc/sys/net/ipv4/ip_forward")).Output.Trim().ShouldBe("1");
        (await lab.RunAsync(Name, "stat", "-c", "%a", "/opt/bin/kubelet")).Output.Trim().ShouldBe("755");
        await LabCluster.UntilAsync("the binaries are unpacked", async () => (await lab.RunAsync(Name, "systemctl", "is-active", "masterplan-unpack.service")).Output.Trim() == "active");
        (await lab.RunAsync(Name, "/opt/bin/etcdctl", "version")).Output.ShouldContain("etcdctl version");
        (await lab.RunAsync(Name, "/opt/cni/bin/loopback", "--version")).Succeeded.ShouldBeTrue();
    }

    [LabFact]
    public async Task Node_has_no_programs_and_folders_that_only_debian_has()
    {
        const string Programs = "for program in haproxy etcd perl apt-get dpkg service adduser dash; do command -v $program; done; true";
        (await lab.RunAsync(Name, "sh", "-c", Programs)).Output.ShouldBeEmpty();
        (await lab.RunAsync(Name, "ls", "-d", "/etc/haproxy", "/usr/lib/cni", "/var/lib/dpkg", "/opt/bin")).Output.ShouldBe("/opt/bin\n");
    }

    [LabFact]
    public async Task Node_without_a_public_address_is_reached_through_a_master()
    {
        var master = lab.Target("lab-master-2");
        foreach (var name in new[] { Name, master.Name })
            (await lab.RunAsync(name, "true")).Succeeded.ShouldBeTrue();
        await using var doors = await LabDoors.CreateAsync(Linux.LabFolder.Create().Path);
        await using var node = await doors.OpenAsync(lab.Target(Name) with { Masters = [master with { Address = "10.88.2.99" }, master] });
        (await node.RunAsync(new("hostname"), Token)).Output.Trim().ShouldBe(Name);
        (await node.RunAsync(new("ss", "-tnH", "state", "established", "sport", "=", ":22"), Token)).Output.ShouldContain($":{master.Address}]:");
    }

    [LabFact]
    public async Task Metadata_address_tells_a_node_of_itself_and_of_no_other()
    {
        var machine = lab.Node(Name).Machine;
        foreach (var (what, expected) in new[] { ("user-data", machine.UserData), ("meta-data/instance-id", $"{machine.Id}"), ("meta-data/local-hostname", Name), ("meta-data/public-ipv4", machine.Address) })
            (await lab.RunAsync(Name, "curl", "--silent", "--fail", $"http://169.254.169.254/1.0/{what}")).Output.ShouldBe(expected);
        (await Linux.Tool.TryAsync("curl", "--silent", "--fail", "http://169.254.169.254/1.0/user-data")).Code.ShouldNotBe(0);
    }

    [LabFact]
    public async Task Download_of_another_content_stops_the_boot()
    {
        var failure = await lab.LaunchAsync("lab-worker-3", userData => Sha512().Replace(userData, $"sha512-{new string('0', 128)}", 1));
        failure.ShouldNotBeNull();
        failure.ShouldContain("hash verification failed");
    }

    [LabFact]
    public async Task A_users_command_starts_once_and_leaves_its_exit_code_and_the_end_of_its_output()
    {
        await using var node = await lab.OpenAsync(Name);
        var (once, late) = (new CommandUnit(node, "once", Token), new CommandUnit(node, "late", Token));
        await late.StartAsync("sleep 600", TimeSpan.FromSeconds(1));
        for (var start = 0; start < 2; start++)
        {
            await once.StartAsync("echo ran >>/run/once; sleep 600 & seq 100000; exit 3", TimeSpan.FromMinutes(10));
            await LabCluster.UntilAsync("the command has ended", async () => (await once.ReadAsync()).Phase == CommandPhase.Ended);
        }

        var ended = await once.ReadAsync();
        (ended.ExitCode, ended.Output.Length, ended.Output[^7..]).ShouldBe((3, 32768, "100000\n"));
        (await node.RunAsync(new("cat", "/run/once"), Token)).Output.ShouldBe("ran\n");
        await LabCluster.UntilAsync("the command is stopped", async () => (await late.ReadAsync()).Phase == CommandPhase.Timeout);
        (await node.RunAsync(new("ls", "/run/masterplan/commands"), Token)).Output.ShouldBeEmpty();
    }

    [LabFact]
    public async Task Program_gets_its_arguments_as_they_are_and_a_failure_is_a_result()
    {
        await using var node = await lab.OpenAsync(Name);
        (await node.RunAsync(new("printf", "%s|", "a b", "$HOME", "it's", "*"), Token)).Output.ShouldBe("a b|$HOME|it's|*|");
        (await node.RunAsync(new NodeCommand(["cat"], "from standard input"), Token)).Output.ShouldBe("from standard input");
        var failed = await node.RunAsync(new("ls", "/nowhere"), Token);
        failed.ExitCode.ShouldBe(2);
        failed.Error.ShouldContain("No such file or directory");
        (await node.RunAsync(new("id", "-u"), Token)).Output.Trim().ShouldBe("0");
    }

    [LabFact]
    public async Task Upload_sets_content_mode_and_owner_and_leaves_nothing_else_behind()
    {
        await using var node = await lab.OpenAsync(Name);
        var large = new byte[300_000];
        new Random(7).NextBytes(large);
        NodeFile[] files =
        [
            new("/etc/lab upload/it's.conf", Encoding.UTF8.GetBytes("one\ntwo\n")),
            new("/etc/lab-secret/key", Encoding.UTF8.GetBytes("secret"), "0600"),
            new("/var/lib/lab/large", large, "0640", "core:core"),
            new("/var/lib/lab/empty", ReadOnlyMemory<byte>.Empty),
        ];
        await node.UploadAsync(files, Token);
        var facts = await node.InspectAsync([.. files.Select(file => file.Path), "/etc/lab upload/absent"], Token);
        facts.ShouldBe(files.ToDictionary(file => file.Path, file => file.Fact), ignoreOrder: true);
        (await node.RunAsync(new("stat", "-c", "%a", "/etc/lab-secret"), Token)).Output.Trim().ShouldBe("700");
        (await node.RunAsync(new("find", "/etc/lab upload", "/etc/lab-secret", "/var/lib/lab", "-name", ".*"), Token)).Output.ShouldBeEmpty();
        await node.DeleteAsync(["/etc/lab upload/it's.conf", "/etc/lab upload/absent"], Token);
        (await node.InspectAsync([files[0].Path], Token)).ShouldBeEmpty();
    }

    [LabFact]
    public async Task Parts_of_a_large_file_are_written_and_read_where_they_belong()
    {
        const string path = "/var/lib/lab parts/it's.db";
        const int length = 1 << 20;
        await using var node = await lab.OpenAsync(Name);
        var large = new byte[(2 * length) + 7];
        new Random(11).NextBytes(large);
        (await node.RunAsync(new("mkdir", "-p", Path.GetDirectoryName(path)!), Token)).Succeeded.ShouldBeTrue();
        foreach (var from in new[] { 2 * length, 0, length })
            await node.WriteAsync(path, from, large.AsMemory(from, Math.Min(length, large.Length - from)), Token);
        (await node.InspectAsync([path], Token)).ShouldHaveSingleItem().Value.ShouldBe(new NodeFile(path, large, "0600").Fact);
        (await node.ReadAsync(path, length - 5, length, Token)).ShouldBe(large[(length - 5)..((2 * length) - 5)]);
        (await node.ReadAsync(path, 2 * length, length, Token)).ShouldBe(large[(2 * length)..]);
        (await node.ReadAsync(path, large.Length, length, Token)).ShouldBeEmpty();
        (await Should.ThrowAsync<NodeException>(() => node.ReadAsync("/not/there", 0, 1, Token))).IsTransient.ShouldBeTrue();
        (await Should.ThrowAsync<NodeException>(() => node.WriteAsync("/dev/full", 0, new byte[8 * length], Token))).Message.ShouldContain("No space left");
    }

    [LabFact]
    public async Task Fetch_checks_what_it_downloads_and_leaves_alone_what_is_there()
    {
        var url = Activities.Nodes.Artifacts.NodeArtifacts.EtcdUrl(lab.Plan.Spec);
        var address = Activities.Nodes.Artifacts.NodeArtifacts.Download(lab.Plan.Spec, url);
        await using var node = await lab.OpenAsync(Name);
        var right = (await node.RunAsync(new("sha512sum", Activities.Nodes.Artifacts.NodeArtifacts.Path(url)), Token)).Output.Split(' ')[0];
        (await node.FetchAsync(new(address, right, "/var/lib/lab/etcd.tar.gz"), Token)).ShouldBeTrue();
        var inode = (await node.RunAsync(new("stat", "-c", "%i", "/var/lib/lab/etcd.tar.gz"), Token)).Output;
        (await node.FetchAsync(new(address, right, "/var/lib/lab/etcd.tar.gz"), Token)).ShouldBeFalse();
        (await node.RunAsync(new("stat", "-c", "%i", "/var/lib/lab/etcd.tar.gz"), Token)).Output.ShouldBe(inode);
        var refused = await Should.ThrowAsync<NodeException>(() => node.FetchAsync(new(address, new string('0', 128), "/var/lib/lab/wrong"), Token));
        refused.Message.ShouldContain("does not have the pinned SHA-512");
        (await node.InspectAsync(["/var/lib/lab/wrong"], Token)).ShouldBeEmpty();
        var closed = new NodeArtifact(Linux.Mirror.ClosedAddress + address[Linux.Mirror.Address.Length..], right, "/var/lib/lab/closed");
        (await Should.ThrowAsync<NodeException>(() => node.FetchAsync(closed, Token))).Message.ShouldContain("error: 401");
        (await node.FetchAsync(closed with { Login = Linux.Mirror.Login }, Token)).ShouldBeTrue();
    }

    [LabFact]
    public async Task Node_has_the_mounts_the_shell_and_the_sshd_of_Flatcar()
    {
        const string Script = """
            install /bin/true /etc/program && /etc/program; touch /usr/file
            echo "${BASH_VERSION:+bash}" $(ls /etc/ssh/ssh_host_*_key | wc -l) $(systemctl is-active sshd.socket)
            """;

        var result = await lab.RunAsync(Name, "sh", "-c", Script);

        result.Output.ShouldBe("bash 3 active\n");
        result.Error.ShouldMatch("(?s)Permission denied.*Read-only file system");
    }

    [LabFact]
    public async Task Shells_have_no_network_redirections_as_on_Flatcar()
    {
        foreach (var shell in new[] { "bash", "sh" })
        {
            foreach (var path in new[] { "/dev/tcp/127.0.0.1/22", "/dev/udp/127.0.0.1/53" })
            {
                var result = await lab.RunAsync(Name, shell, "-c", $": <{path}");

                (result.ExitCode, result.Error.Trim()).ShouldBe((1, $"{shell}: line 1: {path}: No such file or directory"));
            }
        }
    }

    [LabFact]
    public async Task Node_passes_the_trial_of_every_program_but_those_for_updates()
    {
        var programs = NodePrograms.All
            .Where(program => program is { Package: not null, Trial.Length: > 0 } && !NodePrograms.IsForUpdates(program));
        await using var node = await lab.OpenAsync(Name);

        var result = await node.RunAsync(ProgramTrial.CommandOf(programs), Token);

        result.Output.ShouldBe("tried\n");
    }

    [LabFact]
    public async Task Awk_is_gawk_as_on_Flatcar()
    {
        (await lab.RunAsync(Name, "awk", "--version")).Output.ShouldStartWith("GNU Awk");
        (await lab.RunAsync(Name, "sh", "-c", "command -v mawk")).Output.ShouldBeEmpty();
    }

    [LabFact]
    public async Task Stopped_containerd_returns_as_on_Flatcar()
    {
        await LabCluster.UntilAsync("the node has booted", () => IsActiveAsync("multi-user.target"));
        var before = await InvocationAsync();

        await lab.RunAsync(Name, "systemctl", "stop", "containerd");

        await LabCluster.UntilAsync("containerd runs again", () => IsActiveAsync("containerd"));
        (await InvocationAsync()).ShouldNotBe(before);

        async Task<bool> IsActiveAsync(string unit) => (await lab.RunAsync(Name, "systemctl", "is-active", unit)).Succeeded;

        async Task<string> InvocationAsync() => (await lab.RunAsync(Name, "systemctl", "show", "-p", "InvocationID", "containerd")).Output;
    }

    [LabFact]
    public async Task Connection_that_broke_is_made_again()
    {
        await using (var node = await lab.OpenAsync(Name))
        {
            var cut = await Should.ThrowAsync<NodeException>(() => node.RunAsync(new("sh", "-c", "systemctl restart sshd.socket; pkill -9 -u core sshd; sleep 60"), Token));
            cut.IsTransient.ShouldBeTrue();
        }

        (await lab.RunAsync(Name, "true")).Succeeded.ShouldBeTrue();
    }

    [LabFact]
    public async Task Node_whose_network_is_cut_is_given_up_within_half_a_minute_and_found_again()
    {
        const string name = "lab-worker-1";
        (await lab.LaunchAsync(name)).ShouldBeNull();
        (await lab.RunAsync(name, "true")).Succeeded.ShouldBeTrue();
        var clock = new WatchedClock(DateTimeOffset.UnixEpoch);
        using var doors = new Activities.Nodes.Ssh.SshConnector(lab.HostKeys, new(clock), clock);
        await using var node = await doors.OpenAsync(lab.Target(name), Token);
        var command = node.RunAsync(new NodeCommand("sleep", "300") { Limit = TimeSpan.FromMinutes(2) }, Token);
        await LabCluster.UntilAsync("the command runs", async () => (await lab.Node(name).TryAsync("pgrep", "-x", "sleep")).Code == 0);
        await lab.Node(name).PlugAsync(isIn: false);
        await clock.PassAsync(TimeSpan.FromSeconds(15));
        command.IsCompleted.ShouldBeFalse();
        await clock.PassAsync(TimeSpan.FromSeconds(15));
        var silent = await Should.ThrowAsync<NodeException>(() => command);
        silent.Message.ShouldBe($"Node '{name}' at {lab.Target(name).Address} fell silent during 'sleep 300': it has not answered for 30 s. See whether it has power and network.");
        silent.IsTransient.ShouldBeTrue();
        await lab.Node(name).PlugAsync(isIn: true);
        (await node.RunAsync(new("hostname"), Token)).Output.Trim().ShouldBe(name);
    }

    [LabFact]
    public async Task Command_that_hangs_is_given_up_after_its_limit_and_ended_on_the_node()
    {
        (await lab.RunAsync(Name, "true")).Succeeded.ShouldBeTrue();
        var clock = new WatchedClock(DateTimeOffset.UnixEpoch);
        using var doors = new Activities.Nodes.Ssh.SshConnector(lab.HostKeys, new(clock), clock);
        await using var node = await doors.OpenAsync(lab.Target(Name), Token);
        var command = node.RunAsync(new NodeCommand("sleep", "6100") { Limit = TimeSpan.FromSeconds(1) }, Token);
        await LabCluster.UntilAsync("the command runs", async () => (await lab.Node(Name).TryAsync("pgrep", "-f", "^sleep 6100$")).Code == 0);
        await clock.PassAsync(TimeSpan.FromSeconds(1));
        var late = await Should.ThrowAsync<NodeException>(() => command);
        late.Message.ShouldStartWith($"'sleep 6100' on node '{Name}' did not end within 1 s");
        await LabCluster.UntilAsync("the node has ended it", async () => (await lab.Node(Name).TryAsync("pgrep", "-f", "^sleep 6100$")).Code != 0);
    }

    [LabFact]
    [Trait("Length", "long")]
    public async Task Upload_that_is_cut_off_leaves_the_old_file_whole_and_can_be_repeated()
    {
        const string path = "/var/lib/lab/cut";
        var large = new byte[40_000_000];
        new Random(11).NextBytes(large);
        await using (var node = await lab.OpenAsync(Name))
        {
            await node.UploadAsync([new(path, Encoding.UTF8.GetBytes("old"))], Token);
            var upload = node.UploadAsync([new(path, large)], Token);
            await LabCluster.UntilAsync("the upload has begun", async () => (await lab.Node(Name).TryAsync("pgrep", "-f", "^sh -s$")).Code == 0);
            await lab.Node(Name).TryAsync("pkill", "-9", "-u", "core", "sshd");
            (await Should.ThrowAsync<NodeException>(() => upload)).IsTransient.ShouldBeTrue();
            (await lab.Node(Name).RunAsync("cat", path)).ShouldBe("old");
        }

        await using var again = await lab.OpenAsync(Name);
        await again.UploadAsync([new(path, large)], Token);
        (await again.InspectAsync([path], Token))[path].ShouldBe(new NodeFile(path, large).Fact);
    }

    [LabFact]
    public async Task Many_at_once_share_one_connection_to_each_node()
    {
        var masters = lab.Plan.Masters.Select(node => node.Name).ToList();
        await Task.WhenAll(Enumerable.Range(0, 12).Select(turn => lab.RunAsync(masters[turn % masters.Count], "true")));
        foreach (var master in masters)
        {
            var connections = await lab.Node(master).RunAsync("ss", "-Htn", "state", "established", "( sport = :22 )");
            connections.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length.ShouldBe(1, $"{master}: {connections}");
        }
    }

    [LabFact]
    public async Task Node_comes_back_after_a_reboot_and_after_a_power_cut_with_another_boot_and_the_same_disk()
    {
        const string name = "lab-master-2";
        await using (var node = await lab.OpenAsync(name))
            await node.UploadAsync([new("/var/lib/lab/kept", Encoding.UTF8.GetBytes("kept"))], Token);
        var boots = new List<string> { await BootAsync(name) };
        // The reboot can end its own command, so only the next boot counts.
        await lab.Node(name).TryAsync("systemctl", "reboot");
        await LabCluster.UntilAsync("another boot after the reboot", async () => await BootAsync(name) is not "" and var boot && boot != boots[0]);
        boots.Add(await BootAsync(name));
        await lab.Node(name).CutPowerAsync();
        lab.Node(name).Start();
        await LabCluster.UntilAsync("another boot after the power cut", async () => await BootAsync(name) is not "" and var boot && !boots.Contains(boot));
        (await lab.RunAsync(name, "cat", "/var/lib/lab/kept")).Output.ShouldBe("kept");
    }

    [LabFact]
    public async Task Stopped_node_lets_a_program_such_as_the_kubelet_finish_first()
    {
        const string name = "lab-master-2";
        const string isStopping = "busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager PreparingForShutdown | grep -q true";
        await lab.RunAsync(name, "systemd-run", "systemd-inhibit", "--what=shutdown", "--mode=delay", "sh", "-c", $"touch /run/inhibited; until {isStopping}; do :; done; touch /var/lib/finished");
        await LabCluster.UntilAsync("the inhibitor", async () => (await lab.RunAsync(name, "test", "-e", "/run/inhibited")).Succeeded);
        var boot = await BootAsync(name);
        await lab.Node(name).StopAsync();
        lab.Node(name).Start();
        await LabCluster.UntilAsync("another boot", async () => await BootAsync(name) is not "" and var next && next != boot);
        (await lab.RunAsync(name, "test", "-e", "/var/lib/finished")).Succeeded.ShouldBeTrue();
    }

    [LabFact]
    public async Task Volume_takes_its_files_to_another_node_and_grows_on_the_way()
    {
        const string other = "lab-master-2";
        var volume = Guid.NewGuid();
        var disk = $"/dev/disk/by-id/{Linux.Volumes.DiskOf(volume)}";
        await lab.PlaceVolumeAsync(volume, 1, Name);
        (await lab.RunAsync(Name, "sh", "-c", $"mkfs.ext4 -q {disk} && mount {disk} /mnt && echo kept >/mnt/file; umount /mnt")).Error.ShouldBeEmpty();
        await lab.PlaceVolumeAsync(volume, 2, other);
        (await lab.RunAsync(Name, "ls", "/dev/disk/by-id")).Output.ShouldBeEmpty();
        (await lab.RunAsync(other, "sh", "-c", $"mount {disk} /mnt && cat /mnt/file; umount /mnt; blockdev --getsize64 {disk}")).Output.ShouldBe($"kept\n{2L << 30}\n");
    }

    [LabFact]
    public async Task Node_that_shows_another_host_key_is_refused()
    {
        const string name = "lab-master-3";
        (await lab.RunAsync(name, "true")).Succeeded.ShouldBeTrue();
        await lab.RunAsync(name, "sh", "-c", "rm /etc/ssh/ssh_host_*; ssh-keygen -A");
        using var doors = new Activities.Nodes.Ssh.SshConnector(lab.HostKeys, new(TimeProvider.System), TimeProvider.System);
        var refused = await Should.ThrowAsync<NodeException>(() => doors.OpenAsync(lab.Target(name), Token));
        refused.IsTransient.ShouldBeFalse();
        refused.Message.ShouldContain("shows another host key than at first contact");
    }

    [LabFact]
    public async Task Connection_with_the_key_of_a_deleted_cluster_is_not_used_for_another_key()
    {
        using var doors = new Activities.Nodes.Ssh.SshConnector(lab.HostKeys, new(TimeProvider.System), TimeProvider.System);
        await using var open = await doors.OpenAsync(lab.Target(Name), Token);
        var other = lab.Target(Name) with { Key = Activities.Clusters.Records.SshKey.Create("other") };
        var refused = await Should.ThrowAsync<NodeException>(() => doors.OpenAsync(other, Token));
        refused.Message.ShouldContain("Permission denied");
    }

    [GeneratedRegex("sha512-[0-9a-f]{128}")]
    private static partial Regex Sha512();

    private async Task<string> BootAsync(string name)
    {
        try
        {
            return (await lab.RunAsync(name, "cat", "/proc/sys/kernel/random/boot_id")).Output + (await lab.RunAsync(name, "stat", "-c", "%Y", "/proc/1")).Output;
        }
        catch (NodeException)
        {
            return "";
        }
    }
}
