using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes.Programs;

/// <summary>
/// A program that Masterplan's steps, scripts, units or remedies call on a node, with the features that they use.
/// The effect completes the sentence "Without it, …".
/// </summary>
internal sealed record NodeProgram(string Name, FlatcarPackage? Package, string Features, string Effect)
{
    /// <summary>A line for bash that uses the features, and changes only files whose names begin with "$scratch.".</summary>
    public string Trial { get; init; } = "";

    /// <summary>An extended regular expression that matches the trial's output on any sound node.</summary>
    public string SoundOutput { get; init; } = "";

    /// <summary>No bootstrap can finish without it.</summary>
    public bool IsVital { get; init; }

    /// <summary>No bootstrap of a cluster that encrypts pod traffic can finish without it.</summary>
    public bool IsVitalForTunnel { get; init; }

    public bool IsVitalFor(ClusterSpec spec) => IsVital || (IsVitalForTunnel && spec.Network.UsesWireGuard());

    public NodeProgram TriedBy(string trial, string soundOutput = "^works$") =>
        this with { Trial = trial, SoundOutput = soundOutput };
}

/// <summary>The flags are those that Flatcar's profiles set for it, and the files that they mask.</summary>
internal sealed record FlatcarPackage(string Name, string Version, string Flags = "");

/// <summary>
/// Every program that Masterplan calls on a node. docs/reference/node-programs.md is generated from it.
/// The packages are those of flatcar/scripts, branch flatcar-4757, with the newest version that its profiles accept.
/// </summary>
internal static class NodePrograms
{
    public const string Etcdctl = $"{NodePaths.Binaries}/etcdctl";

    private const string NoCommand = "no command runs on the node";
    private const string NoFiles = "no file can be written to the node";
    private const string NoPodTraffic = "traffic from pods cannot be tested";
    private const string NoPodLogs = "`logs` cannot read static pods";
    private const string NoTunnel = "pod traffic cannot be encrypted";
    private const string NoPin = "Flatcar's version cannot be pinned";

    private static readonly FlatcarPackage Bash = new("app-shells/bash", "5.3_p9", "`-net`: no `/dev/tcp` and no `/dev/udp`");
    private static readonly FlatcarPackage Sh = new("app-alternatives/sh", "0", "`bash`");
    private static readonly FlatcarPackage Sudo = new("app-admin/sudo", "1.9.17_p2", "`ldap sssd -sendmail`; no `cvtsudoers`");
    private static readonly FlatcarPackage Coreutils = new("sys-apps/coreutils", "9.11", "`selinux -acl`");
    private static readonly FlatcarPackage Findutils = new("sys-apps/findutils", "4.10.0", "`selinux`");
    private static readonly FlatcarPackage Grep = new("sys-apps/grep", "3.12");
    private static readonly FlatcarPackage Sed = new("sys-apps/sed", "4.9", "`-acl`");
    private static readonly FlatcarPackage Gawk = new("sys-apps/gawk", "5.3.2", "`-mpfr`; no `/usr/share/awk`");
    private static readonly FlatcarPackage Tar = new("app-arch/tar", "1.35", "`minimal selinux -acl`; `tar` is a link to `gtar`");
    private static readonly FlatcarPackage Gzip = new("app-arch/gzip", "1.14");
    private static readonly FlatcarPackage Curl =
        new("net-misc/curl", "8.19.0", "`ssl openssl kerberos telnet -http3 -quic -websockets`");
    private static readonly FlatcarPackage Socat = new("net-misc/socat", "1.8.1.1", "`-tcpd`");
    private static readonly FlatcarPackage Iputils = new("net-misc/iputils", "20250605", "`arping tracepath -suid`");
    private static readonly FlatcarPackage Bind =
        new("net-dns/bind", "9.18.42", "`gssapi`; no server, and nothing in `/usr/sbin`");
    private static readonly FlatcarPackage Iproute = new("sys-apps/iproute2", "6.19.0", "`elf -berkdb`");
    private static readonly FlatcarPackage Iptables =
        new("net-firewall/iptables", "1.8.13", "`nftables`; the backend is `xtables-nft-multi`");
    private static readonly FlatcarPackage Conntrack = new("net-firewall/conntrack-tools", "1.4.9");
    private static readonly FlatcarPackage WireGuard = new("net-vpn/wireguard-tools", "1.0.20250521", "`wg-quick`");
    private static readonly FlatcarPackage UtilLinux =
        new("sys-apps/util-linux", "2.41.4", "`cryptsetup -su -python`; `--disable-libmount-mountfd-support`");
    private static readonly FlatcarPackage Procps = new("sys-process/procps", "4.0.6");
    private static readonly FlatcarPackage Kmod = new("sys-apps/kmod", "34.2", "`lzma`");
    private static readonly FlatcarPackage Systemd =
        new("sys-apps/systemd", "260.1", "`vanilla audit cryptsetup curl elfutils idn importd lzma policykit remote selinux tpm -gcrypt`");
    private static readonly FlatcarPackage CriTools = new("app-containers/cri-tools", "1.33.0");
    private static readonly FlatcarPackage Containerd =
        new("app-containers/containerd", "2.3.5", "`btrfs device-mapper`; in the extension `containerd-flatcar`");
    private static readonly FlatcarPackage Init = new("coreos-base/coreos-init", "0.0.1-r206");
    private static readonly FlatcarPackage UpdateEngine = new("coreos-base/update_engine", "0.4.10-r27");

    public static IReadOnlyList<NodeProgram> All { get; } =
        [.. ForCommands(), .. ForFiles(), .. ForDisks(), .. ForText(), .. ForNetworks(), .. ForSystem(), .. Own()];

    private static Dictionary<string, NodeProgram> ByName { get; } = All.ToDictionary(program => Path.GetFileName(program.Name));

    /// <summary>Takes a name or a path.</summary>
    public static NodeProgram? Find(string program) => ByName.GetValueOrDefault(Path.GetFileName(program));

    public static bool IsForUpdates(NodeProgram program) => program.Package == Init || program.Package == UpdateEngine;

    private static NodeProgram Vital(string name, FlatcarPackage package, string features, string effect) =>
        new(name, package, features, effect) { IsVital = true };

    private static NodeProgram OfTunnel(string name, FlatcarPackage package, string features) =>
        new(name, package, features, NoTunnel) { IsVitalForTunnel = true };

    private static NodeProgram Useful(string name, FlatcarPackage package, string features, string effect) =>
        new(name, package, features, effect);

    /// <summary>sudo needs no trial, because it starts every command.</summary>
    private static NodeProgram[] ForCommands() =>
    [
        Vital("sudo", Sudo, "`-n`, without a password for `core`", NoCommand),
        Vital("timeout", Coreutils, "`--kill-after`", NoCommand)
            .TriedBy("timeout --kill-after=5 5 \"$BASH\" -c 'echo works'"),
        Vital("bash", Bash, "`-s`, `-e`, associative arrays, `mapfile`, `EPOCHREALTIME`, process substitution",
                "no test and no 'Run command' runs")
            .TriedBy("declare -A known; mapfile -t lines < <(echo WORKS); known[one]=${lines[0],,}; echo \"${known[one]}\""),
        Vital("sh", Sh, "`-s`, `-c`", NoFiles)
            .TriedBy("sh -s <<<'echo works'"),
        Vital("test", Coreutils, "`-e`, `-x`", "files and etcd's data cannot be found")
            .TriedBy("test=$(type -P test); \"$test\" -e / && ! \"$test\" -x /proc/version && echo works"),
        Useful("true", Coreutils, "", "logins cannot be checked")
            .TriedBy("\"$(type -P true)\" && echo works"),
        Useful("sleep", Coreutils, "fractions of a second", "backups cannot be tested")
            .TriedBy("sleep 0.001 && echo works"),
        Vital("date", Coreutils, "`+%s`", "a master's clock cannot be checked")
            .TriedBy("date +%s", "^[0-9]+$"),
        Useful("flock", UtilLinux, "`--nonblock`, `--conflict-exit-code`", "no chart can be installed")
            .TriedBy("flock --nonblock --conflict-exit-code 75 \"$scratch.flock\" \"$BASH\" -c 'echo works'"),
        Vital("nsenter", UtilLinux, "`--net`, `--target`", NoPodTraffic)
            .TriedBy("nsenter --target $$ --net \"$BASH\" -c 'echo works'"),
        Useful("unshare", UtilLinux, "`--mount`, `--propagation`", "backups cannot be tested")
            .TriedBy("unshare --help", "--propagation"),
        Useful("xargs", Findutils, "`-r`", "the remedy that releases pod addresses fails")
            .TriedBy("xargs -r \"$BASH\" -c 'echo $0' <<<works"),
    ];

    private static NodeProgram[] ForFiles() =>
    [
        Vital("cat", Coreutils, "", "the node's settings cannot be read")
            .TriedBy("cat /proc/sys/kernel/ostype", "^Linux$"),
        Vital("base64", Coreutils, "`-d`", NoFiles)
            .TriedBy("base64 -d <<<d29ya3M="),
        Vital("install", Coreutils, "`-d`, `-m`", NoFiles)
            .TriedBy("install -d -m 0700 \"$scratch.install\" && [[ -d $scratch.install ]] && echo works"),
        Vital("mkdir", Coreutils, "`-p`, `-m`", "the kubelet and etcd do not start")
            .TriedBy("mkdir -p -m 0700 \"$scratch.mkdir/one\" && [[ -d $scratch.mkdir/one ]] && echo works"),
        Vital("chmod", Coreutils, "", NoFiles)
            .TriedBy(": >\"$scratch.chmod\"; chmod 0600 \"$scratch.chmod\" && echo works"),
        Vital("chown", Coreutils, "", NoFiles)
            .TriedBy(": >\"$scratch.chown\"; chown \"$UID\" \"$scratch.chown\" && echo works"),
        Vital("mv", Coreutils, "`-f`, `-n`, `-T`", NoFiles)
            .TriedBy("echo works >\"$scratch.mv\"; mv -n -T \"$scratch.mv\" \"$scratch.moved\" && echo \"$(<\"$scratch.moved\")\""),
        Vital("cp", Coreutils, "`-p`", "an only master cannot be changed, and etcd cannot be recovered")
            .TriedBy("echo works >\"$scratch.cp\"; cp -p \"$scratch.cp\" \"$scratch.copy\" && echo \"$(<\"$scratch.copy\")\""),
        Vital("rm", Coreutils, "`-r`, `-f`", "no file can be deleted")
            .TriedBy(": >\"$scratch.rm\"; rm -rf \"$scratch.rm\" && [[ ! -e $scratch.rm ]] && echo works"),
        Useful("rmdir", Coreutils, "", "restore tests leave an empty folder, and no file of the spec can replace a folder")
            .TriedBy("rmdir /proc/version", "Not a directory"),
        Useful("touch", Coreutils, "", "backups cannot be tested")
            .TriedBy("touch \"$scratch.touch\" && [[ -e $scratch.touch ]] && echo works"),
    ];

    private static NodeProgram[] ForDisks() =>
    [
        Useful("ls", Coreutils, "`-1`", "etcd cannot be restored")
            .TriedBy("ls -1 /proc/version", "^/proc/version$"),
        Vital("stat", Coreutils, "`-c`, `-f`", "files cannot be compared with the spec")
            .TriedBy("stat -c '%04a %U:%G %n' /proc/version", "^0444 .+:.+ /proc/version$"),
        Vital("sha256sum", Coreutils, "", "files cannot be compared with the spec")
            .TriedBy("sha256sum -- /dev/null", "^e3b0c442"),
        Vital("sha512sum", Coreutils, "`--check`, `--status`", "downloads cannot be checked")
            .TriedBy("sha512sum /dev/null | sha512sum --check --status && sha512sum /dev/null", "^cf83e135"),
        Vital("dd", Coreutils, "`skip_bytes`, `count_bytes`, `seek_bytes`, `fullblock`", "snapshots of etcd cannot be copied")
            .TriedBy("dd bs=64K iflag=skip_bytes,count_bytes,fullblock oflag=seek_bytes skip=3 count=5 status=none <<<'it works well'"),
        Vital("df", Coreutils, "`--output`, `--block-size`", "a master's disk cannot be checked")
            .TriedBy("df --block-size=1 --output=avail /proc", "[0-9]$"),
        Useful("sync", Coreutils, "files, `--file-system`",
                "volumes are not flushed for their snapshots, and 'Run command' fails")
            .TriedBy(": >\"$scratch.sync\"; sync \"$scratch.sync\" && sync --help", "--file-system"),
        Vital("find", Findutils, "`-H`, `-maxdepth`, `-writable`, `-path`, `-mtime`, `-exec … +`",
                "manifests and sysctls cannot be checked")
            .TriedBy("find -H /proc/version -maxdepth 0 -type f '(' -writable -o -path '*' ')'", "^/proc/version$"),
        Useful("findmnt", UtilLinux, "`--source`", "volumes cannot return to a backup")
            .TriedBy("findmnt --source proc", "/proc"),
        Vital("tar", Tar, "`-xzf`, `--strip-components`", "etcd, the CNI plugins and helm cannot be unpacked")
            .TriedBy("echo works >\"$scratch.tar\"; tar -cPf - \"$scratch.tar\" | tar -xPOf - --strip-components=1"),
        Vital("gzip", Gzip, "`-d`, through tar", "etcd, the CNI plugins and helm cannot be unpacked")
            .TriedBy("gzip <<<works | gzip -d"),
    ];

    private static NodeProgram[] ForText() =>
    [
        Vital("grep", Grep, "`-l`, `-s`, `-H`, `-v`, `-x`, `-F`, `-rL`", "sysctls and traffic from pods cannot be tested")
            .TriedBy("grep -H ^ /proc/sys/kernel/ostype", "^/proc/sys/kernel/ostype:Linux$"),
        Useful("sed", Sed, "`s`", "a firewall rule that drops traffic is not named")
            .TriedBy("sed 's/^[^ ]*/works/' <<<fails"),
        Useful("awk", Gawk, "`match`, `substr`, `-v`", "rotations cannot read the audit log, and `logs` cannot read static pods")
            .TriedBy("awk -v word=works 'match($0, word) { print substr($0, RSTART, RLENGTH) }' <<<'it works'"),
        Useful("sort", Coreutils, "`-s`, `-k`", NoPodLogs)
            .TriedBy("sort -s -k1,1 <<<works"),
        Useful("cut", Coreutils, "`-d`, `-f`", NoPodLogs)
            .TriedBy("cut -d ' ' -f 2- <<<'it works'"),
        Useful("tail", Coreutils, "`-n`, `-c`, `-q`",
                "`logs` cannot read static pods, 'Run command' has no output, and audit logs are not saved")
            .TriedBy("tail -q -n 1 <<<'it works' | tail -c 6"),
    ];

    /// <summary>Nothing listens at port 9, and the loopback interface needs no network.</summary>
    private static NodeProgram[] ForNetworks() =>
    [
        Vital("curl", Curl, "HTTPS, `--config`, `--max-time`, `--noproxy`, `--retry`",
                "nothing can be downloaded, and HTTP cannot be tested")
            .TriedBy("curl --silent --show-error --insecure --noproxy '*' --max-time 2 --config - <<<'url = https://127.0.0.1:9'",
                "^curl: \\(7\\)"),
        Vital("socat", Socat, "`-u`, `-t`, `TCP4`, `connect-timeout`, `UNIX-CONNECT`", "TCP connections cannot be tested")
            .TriedBy("socat -u /dev/null TCP4:127.0.0.1:9,connect-timeout=2", "refused"),
        Vital("ping", Iputils, "`-c`, `-W`, `-s`", "traffic between pods cannot be tested")
            .TriedBy("ping -n -q -c 1 -W 2 -s 1400 127.0.0.1", " 1 received"),
        Vital("dig", Bind, "`+tries`, `+time`", "DNS cannot be tested")
            .TriedBy("dig +tries=1 +time=2 -p 9 @127.0.0.1 localhost", "refused|no servers"),
        Vital("ip", Iproute, "`-o`, `address`, `link`, `route`, `rule`, `neighbour`", NoPodTraffic)
            .TriedBy("ip -4 -o address show to 127.0.0.1", " lo +inet "),
        Vital("ss", Iproute, "`-Hltnp`", "busy ports cannot be found, so no master is configured")
            .TriedBy("ss -Hltnp >/dev/null && ss -V", "iproute2"),
        Vital("/usr/sbin/iptables", Iptables, "`--wait`, the table `mangle`",
                "pods are not kept from the metadata server, so the kubelet does not start")
            .TriedBy("/usr/sbin/iptables --wait --table mangle --list-rules FORWARD", "-P FORWARD"),
        Useful("iptables-save", Iptables, "`-c`", "a firewall rule that drops traffic is not named")
            .TriedBy("iptables-save -c >/dev/null && echo works", "works$"),
        Useful("conntrack", Conntrack, "`-C`, `-L` with `--src-nat`", "the source address of traffic between pods cannot be tested")
            .TriedBy("conntrack -C", "^[0-9]+$"),
        OfTunnel("iptables-restore", Iptables, "`--wait`, `--noflush`, the target `TCPMSS`")
            .TriedBy("iptables-restore --version", "iptables-restore"),
        OfTunnel("wg", WireGuard, "`genkey`, `show`, `set`")
            .TriedBy("wg --version", "wireguard-tools"),
        OfTunnel("wg-quick", WireGuard, "`up`")
            .TriedBy("wg-quick --help 2>&1", "Usage"),
        Useful("networkctl", Systemd, "`reload`", "private networks cannot be attached")
            .TriedBy("networkctl --no-pager --help", "reload"),
    ];

    private static NodeProgram[] ForSystem() =>
    [
        Vital("systemctl", Systemd, "`is-active`, `is-enabled`, `show --value`, `enable --no-reload`, `reload`, `kill`, `--no-block`",
                "units cannot be read or started")
            .TriedBy("systemctl --version", "^systemd [0-9]+"),
        Vital("systemd-run", Systemd, "`--collect`, `--on-active`, `--property`",
                "an only master cannot be changed, and restore tests and 'Run command' fail")
            .TriedBy("systemd-run --help", "--on-active"),
        Useful("journalctl", Systemd, "`-u`, `--since`, `--utc`, `-o short-iso-precise`",
                "`logs` and error messages lack the logs of units")
            .TriedBy("journalctl -q --utc -o short-iso-precise -n 0 && echo works", "works$"),
        Useful("busctl", Systemd, "`get-property` of logind", "a reboot that has begun is not noticed")
            .TriedBy("busctl --no-pager --help", "get-property"),
        Vital("/usr/sbin/sysctl", Procps, "`-n`, `-w`, `-p`", "sysctls cannot be set")
            .TriedBy("/usr/sbin/sysctl -n kernel.ostype", "^Linux$"),
        Useful("/usr/sbin/modprobe", Kmod, "", "the spec's kernel modules cannot be loaded")
            .TriedBy("/usr/sbin/modprobe --version", "kmod"),
        Vital("crictl", CriTools, "`pods`, `ps`, `logs`, `pull`, `inspecti`, `stop`, `stopp`, `exec --sync`, `-o json`",
                "static pods cannot be read or replaced")
            .TriedBy("crictl --version", "crictl version"),
        Useful("ctr", Containerd, "`run --rm`, `images mount`", "flags cannot be checked, and backups cannot be tested")
            .TriedBy("ctr images --help", "unmount"),
        Useful("flatcar-update", Init, "`--to-version`, `--disable-afterwards`, `--listen-port-1`, `--listen-port-2`", NoPin)
            .TriedBy("[[ $(<\"$(type -P flatcar-update)\") == *--listen-port-2* ]] && echo works"),
        Useful("update_engine_client", UpdateEngine, "`-status`, `-reset_status`", NoPin)
            .TriedBy("echo works"),
    ];

    /// <summary>Masterplan downloads or writes these, and checks them by their checksums.</summary>
    private static NodeProgram[] Own() =>
    [
        new("kubelet", null, "", "the node does not join the cluster"),
        new("flanneld", null, "", "pods do not reach other nodes"),
        new("masterplan-wireguard", null, "", NoTunnel),
        new("etcd", null, "", "the master has no member of infra-etcd"),
        new NodeProgram(Etcdctl, null, "", "etcd cannot be read or changed").TriedBy($"{Etcdctl} version", "^etcdctl version"),
        new("etcdutl", null, "", "snapshots of etcd cannot be checked or restored"),
        new("helm", null, "", "no chart can be installed"),
        new("kube-apiserver", null, "", "backups cannot be tested"),
    ];
}
