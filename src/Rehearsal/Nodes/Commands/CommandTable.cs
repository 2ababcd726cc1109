using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Nodes.Pods;
using Masterplan.Rehearsal.Nodes.Processes;
using Masterplan.Rehearsal.Nodes.Traffic;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>The commands that activities run, without a shell. A simulated node knows only those of <see cref="NodePrograms"/>.</summary>
internal sealed class CommandTable
{
    /// <summary>By the system and the control plane of a small cluster.</summary>
    private const long UsedMemory = 1L << 30;

    /// <summary>Flatcar has these too. People type them, and Masterplan does not.</summary>
    private static readonly string[] OnlyOfPeople = ["pkill", "hostname", "nft", "mount", "umount"];

    private static readonly string[] NetworkDevices = ["/dev/tcp", "/dev/udp"];

    private readonly SimulatedMachine _machine;
    private readonly UserCommands _ofUsers;
    private readonly Dictionary<string, Func<Invocation, Task<CommandResult>>> _programs = new(StringComparer.Ordinal);

    public CommandTable(SimulatedMachine machine)
    {
        _machine = machine;
        _ofUsers = new(machine);
        Transients = new(machine);
        new FileCommands(machine.Disk, machine.Artifacts).AddTo(_programs);
        _programs["true"] = _ => Task.FromResult(Ok());
        _programs["bash"] = invocation => Task.FromResult(ReadVitals(invocation));
        _programs["sync"] = _ => Task.FromResult(Ok());
        _programs["journalctl"] = invocation => Task.FromResult(ReadJournal(invocation));
        _programs["ip"] = invocation => Task.FromResult(ShowInterface(invocation));
        _programs["networkctl"] = invocation => Task.FromResult(invocation.Arguments is ["reload"] ? Ok() : Fail(1, "Unknown verb."));
        _programs["findmnt"] = invocation => Task.FromResult(FindMount(invocation));
        _programs["iptables"] = invocation => Task.FromResult(invocation.Has("--jump") ? Ok() : Fail(2, "iptables: no rule given"));
        _programs["curl"] = invocation => Task.FromResult(AskWebhook(invocation));
        _programs["ss"] = _ => Task.FromResult(ListPorts());
        _programs["df"] = invocation => Task.FromResult(ShowFreeDisk(invocation));
        _programs["date"] = invocation => Task.FromResult(ShowTime(invocation));
        _programs["systemctl"] = new SystemctlCommand(machine).Run;
        _programs["systemd-run"] = Transients.Run;
        _programs["nsenter"] = Transients.Enter;
        _programs["unshare"] = invocation => Task.FromResult(Transients.Extract(invocation));
        _programs["flatcar-update"] = invocation => Task.FromResult(new FlatcarUpdates(machine.Disk).Update(invocation));
        _programs["update_engine_client"] = invocation => Task.FromResult(new FlatcarUpdates(machine.Disk).Client(invocation));
        _programs["hostname"] = _ => Task.FromResult(Ok($"{machine.Name}\n"));
        _programs["flock"] = RunLocked;
        _programs["helm"] = new HelmCommand(machine).Run;
        _programs["sysctl"] = invocation => Task.FromResult(new KernelCommands(machine).Sysctl(invocation));
        _programs["modprobe"] = invocation => Task.FromResult(KernelCommands.Modprobe(invocation));
        _programs["ctr"] = invocation => Task.FromResult(RunImage(invocation));
        _programs["crictl"] = new CrictlCommand(machine).Run;
        _programs["etcdctl"] = new EtcdctlCommand(machine).Run;
        _programs["etcdutl"] = new EtcdutlCommand(machine).Run;
    }

    internal TransientUnits Transients { get; }

    public static CommandResult Ok(string output = "") => new(0, output, "");

    public static CommandResult Fail(int code, string error) => new(code, "", error + "\n");

    public async Task<CommandResult> RunAsync(string[] argv, string? input, CancellationToken cancellationToken)
    {
        if (argv.Length == 0)
            return Fail(127, "no program given");
        var name = Path.GetFileName(argv[0]);
        try
        {
            if (argv[0].StartsWith('/'))
                Binaries.Check(_machine, argv[0]);
            if (argv is [_, "--version"] && _machine.Artifacts.VersionOf(argv[0]) is { } version)
                return Ok(name == "kubelet" ? $"Kubernetes v{version}\n" : $"{name} version {version}\n");
            if (name.StartsWith("kubelet", StringComparison.Ordinal) && _machine.Artifacts.VersionOf(argv[0]) is { } ofKubelet)
                _ = new KubeletOptions(StartOf("kubelet", argv[1..], ofKubelet));
            if (NodePrograms.Find(name) is null && !OnlyOfPeople.Contains(name))
                return RunUnknown(argv[0]);
            if (await RunWholeLineAsync(argv, input) is { } answer)
                return answer;
            if (_programs.TryGetValue(name, out var program))
                return await program(new Invocation(argv[1..], input, cancellationToken));
            return RunUnknown(argv[0]);
        }
        catch (RefusalException e) when (e.ExitCode == Binaries.CannotExecute)
        {
            return e.Message.Contains("denied", StringComparison.Ordinal)
                ? Fail(126, $"{argv[0]}: Permission denied")
                : Fail(127, $"{argv[0]}: No such file or directory");
        }
        catch (RefusalException e)
        {
            return Fail(e.ExitCode, e.Message);
        }
        catch (Exception e) when (e is IOException or ArgumentException)
        {
            return Fail(1, $"{name}: {e.Message}");
        }
    }

    /// <summary>Flatcar builds bash without network redirections.</summary>
    private static string? FindNetworkDevice(string[] texts) =>
        NetworkDevices.FirstOrDefault(device => texts.Any(text => text.Contains($"{device}/", StringComparison.Ordinal)));

    /// <summary>A simulated node has no inodes or control groups that could fail.</summary>
    private CommandResult ReadVitals(Invocation invocation)
    {
        if (invocation.Arguments is not ["-s", NodeVitals.Name, ..])
            return RunUnknown("bash");

        var hasEmptyChain = _machine.Network.Has(NetworkFault.EmptyChain) && _machine.Network.FollowsEndpoints;
        var proxy = _machine.Containers.Pods.SelectMany(pod => pod.Containers).FirstOrDefault(one => one.Name == "kube-proxy");
        if (!hasEmptyChain || proxy is null)
            return Ok(NodeVitals.End);

        return Ok($"empty-chain {proxy.Id[..13]} {NetworkStack.Chain}\n{NodeVitals.End}");
    }

    private CommandResult RunUnknown(string program) =>
        program.StartsWith('/') && _machine.Disk.IsFile(program) ? Ok() : Fail(127, $"{program}: command not found");

    /// <summary>Null unless the command is one that is known only with exactly these arguments.</summary>
    private async Task<CommandResult?> RunWholeLineAsync(string[] argv, string? input)
    {
        if (argv is ["bash" or "sh", ..] && FindNetworkDevice([.. argv, input ?? ""]) is { } device)
            return Fail(1, $"{argv[0]}: {device}: No such file or directory");
        if (argv is ["cp", var source, var target] && source.EndsWith(SnapshotFiles.Database, StringComparison.Ordinal))
            return SnapshotFiles.Copy(_machine, source, target);
        if (argv is ["bash", "-s", "traffic-probe", _, var sandbox, _, var dnsName, .. var tests])
            return new ProbeCommand(_machine, sandbox, dnsName).Run(tests);
        if (argv is ["bash", "-s", "masterplan-command", .. var request])
            return _ofUsers.Run(request);
        if (_machine.Programs.Run(argv) is { } ofPrograms)
            return ofPrograms;
        if (argv is ["curl", .., "--header", ['H', 'o', 's', 't', ':', .. var host], "--url", var url])
            return new IngressRequest(_machine, host.Trim()).Send(new(url));
        if (new VolumeFiles(_machine.World).Run(_machine, argv, input) is { } ofVolume)
            return ofVolume;
        if (_machine.Network.Run(argv) is { } ofNetwork)
            return ofNetwork;
        if (argv is ["socat", "-t", _, "-", var address] && address.Split(':') is ["UNIX-CONNECT", var socket] && input == "reload\n")
            return HaproxyProgram.Reload(_machine, socket);
        if (argv is ["pkill", "-KILL", "-x", var killed])
            return (await Task.WhenAll(_machine.Containers.Pods.Select(one => one.Kill(killed)))).Contains(true) ? Ok() : Fail(1, "");
        if (argv is ["awk", _, "/var/log/kubernetes/audit/audit.log"])
            return Ok(string.Join('\n', _machine.Audit.Lines()));
        if (argv is ["sh", "-c", _, "audit-log", _, _])
            return Ok(Convert.ToBase64String(_machine.Audit.Packed()));
        if (argv is ["sh", "-c", _, "pod-logs", var pod, var since, var count])
            return Ok(string.Concat(LogOfPod(pod, DateTimeOffset.Parse($"{since}Z")).TakeLast(int.Parse(count))));
        if (argv is ["find", .. var sysctls, "-type", "f", "-writable", "-exec", "grep", "-H", "^", "{}", "+"])
            return _machine.Programs.Refuse("grep") ?? new KernelCommands(_machine).Grep(sysctls);
        if (argv is ["cat", "/proc/meminfo"])
            return ShowMemory(_machine.Hardware.MemoryBytes);

        return null;
    }

    /// <summary>A simulated command ends with its request, so the lock is always free.</summary>
    private Task<CommandResult> RunLocked(Invocation invocation) =>
        invocation.Arguments is ["--nonblock", "--conflict-exit-code", _, _, .. var command]
            ? RunAsync(command, invocation.Input, invocation.Cancellation)
            : Task.FromResult(Fail(64, "flock: a simulated node knows only 'flock --nonblock --conflict-exit-code CODE FILE COMMAND'"));

    /// <summary>Only for a program that reads its flags and ends.</summary>
    private CommandResult RunImage(Invocation invocation)
    {
        if (invocation.Arguments is not ["--namespace", "k8s.io", "run", "--rm", var image, _, var program, .. var arguments])
            return Fail(1, "ctr: a simulated node knows only 'ctr --namespace k8s.io run --rm IMAGE ID PROGRAM FLAGS'");
        if (!_machine.Containers.Images.Contains(image))
            return Fail(1, $"ctr: image \"{image}\": not found");
        _ = ProgramFlags.Parse(StartOf(program, arguments, image.Split(':')[^1]));
        return Ok();
    }

    private ProcessContext StartOf(string program, string[] arguments, string version) =>
        new(_machine, program, arguments, new DiskView(_machine.Disk, null), new ProcessLog(_machine.World.Pace.Clock), version);

    private CommandResult ReadJournal(Invocation invocation)
    {
        if (invocation.Arguments is ["-q", "--utc", "-o", "short-iso-precise", "-n", var last, .. var filter])
            return Ok(string.Concat(DatedJournal(filter).TakeLast(int.Parse(last))));
        if (invocation.Arguments is ["-n", var most])
            return Ok(string.Concat(JournalOfAllUnits(int.Parse(most))));
        if (invocation.Arguments is not ["-u", var unit, "-n", var count, .. var format] || format is not ([] or ["-o", "cat"]))
            return Fail(1, "journalctl: a simulated node knows only 'journalctl -u UNIT -n LINES [-o cat]' and 'journalctl -n LINES'");
        var lines = _machine.Units.Get(unit).Log.Last(int.Parse(count))
            .Select(l => format.Length > 0 ? $"{l.Text}\n" : $"{l.At:MMM dd HH:mm:ss} {_machine.Name} {unit}: {l.Text}\n");
        return Ok(string.Concat(lines));
    }

    private IEnumerable<string> LogOfPod(string name, DateTimeOffset since) =>
        from pod in _machine.Containers.Pods
        where pod.Name == name
        from line in pod.Logs.Values.SelectMany(log => log.Last(int.MaxValue))
        where line.At >= since
        select $"{line.At:O} {line.Text}\n";

    private IEnumerable<string> DatedJournal(string[] filter) =>
        from unit in _machine.Units.All
        let name = filter is [.., "-u", var named] ? named : null
        let since = filter is ["--since", var time, ..] ? long.Parse(time[1..]) : 0
        where name is null || unit.Key == name || unit.Key == $"{name}.service"
        from line in unit.Value.Log.Last(int.MaxValue)
        where line.At.ToUnixTimeSeconds() >= since
        orderby line.At
        select $"{line.At:O} {_machine.Name} {unit.Key}: {line.Text}\n";

    private IEnumerable<string> JournalOfAllUnits(int count)
    {
        var lines = from unit in _machine.Units.All
                    from line in unit.Value.Log.Last(count)
                    orderby line.At
                    select $"{line.At:MMM dd HH:mm:ss} {_machine.Name} {unit.Key}: {line.Text}\n";
        return lines.TakeLast(count);
    }

    private CommandResult ShowInterface(Invocation invocation)
    {
        if (invocation.Arguments is not ["-4", "-o", "address", "show", "to", var address])
            return Fail(255, "ip: a simulated node knows only 'ip -4 -o address show to ADDRESS'");
        var index = _machine.Addresses.ToList().IndexOf(address);
        return Ok(index < 0 ? "" : $"{index + 2}: eth{index}    inet {address}/22 scope global dynamic eth{index}\n");
    }

    /// <summary>The system and the images take 5 GiB.</summary>
    private CommandResult ShowFreeDisk(Invocation invocation) => invocation.Arguments is ["--block-size=1", "--output=avail", _]
        ? Ok($"Avail\n{(_machine.IsDiskFull ? 0 : (_machine.Hardware.DiskGib - 5L) << 30)}\n")
        : Fail(1, "df: a simulated node knows only 'df --block-size=1 --output=avail PATH'");

    private static CommandResult ShowMemory(long bytes) =>
        Ok($"MemTotal:        {bytes >> 10} kB\nMemAvailable:    {Math.Max(0, bytes - UsedMemory) >> 10} kB\n");

    private CommandResult ShowTime(Invocation invocation) => invocation.Arguments is ["+%s"]
        ? Ok($"{_machine.World.Now.ToUnixTimeSeconds()}\n")
        : Fail(1, "date: a simulated node knows only 'date +%s'");

    private static CommandResult AskWebhook(Invocation invocation) =>
        invocation.Arguments is [.., "--url", var url] && AdmissionWebhooks.Answers(url) ? Ok() : Fail(7, "curl: (7) Failed to connect");

    private CommandResult FindMount(Invocation invocation) => invocation.Arguments is ["--source", var source]
        && Encoding.UTF8.GetString(_machine.Disk.Read("/etc/mtab") ?? []).Contains($"{source} ", StringComparison.Ordinal)
            ? Ok(source) : Fail(1, "");

    private CommandResult ListPorts() => Ok(string.Concat(_machine.Ports.All.Select(l =>
        $"LISTEN 0      4096   {l.Host}:{l.Port}   0.0.0.0:*   users:((\"{l.Process}\",pid={l.Pid},fd=7))\n")));

    public sealed record Invocation(string[] Arguments, string? Input, CancellationToken Cancellation)
    {
        public IEnumerable<string> Operands => Arguments.Where(a => !a.StartsWith('-'));

        public bool Has(string option) => Arguments.Contains(option);
    }
}
