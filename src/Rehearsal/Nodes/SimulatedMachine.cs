using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Machines;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Nodes.Disks;
using Masterplan.Rehearsal.Nodes.Pods;
using Masterplan.Rehearsal.Nodes.Processes;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsal.Nodes.Units;

namespace Masterplan.Rehearsal.Nodes;

internal sealed class SimulatedMachine : IDisposable
{
    private readonly Machine _machine;
    private readonly string _folder;
    private CancellationTokenSource _power = new();
    private DateTimeOffset _keyMergedAt;
    private int _lastPid = 1000;
    private Task _booting = Task.CompletedTask;

    public SimulatedMachine(World world, Machine machine)
    {
        World = world;
        _machine = machine;
        Addresses = [.. machine.PrivateAddresses.Prepend(machine.Address).Distinct()];
        _folder = FolderOf(world, machine.Id);
        Disk = new Disk(_folder);
        State = MachineState.Load(Path.Combine(_folder, "machine.jsonl"));
        Artifacts = new Artifacts(Disk);
        Ports = new PortTable(world.Network.Changed);
        Network = new NetworkStack(this);
        Programs = new InstalledPrograms(this);
        Units = new UnitManager(this);
        Containers = new ContainerRuntime(this);
        Commands = new CommandTable(this);
        Disk.Changed += _ => Changed.Raise();
        Console = new ProcessLog(world.Pace.Clock);
        if (State.HostKey.Length == 0)
            State.Change(s => s.HostKey = NewHostKey());
    }

    public World World { get; }

    public Guid Id => _machine.Id;

    public string Name => _machine.Name;

    public string Address => _machine.Address;

    /// <summary>Also those in private networks.</summary>
    public IReadOnlyList<string> Addresses { get; private set; }

    public Machine Hardware => _machine;

    public Disk Disk { get; }

    public MachineState State { get; }

    public Artifacts Artifacts { get; }

    public PortTable Ports { get; }

    public NetworkStack Network { get; }

    public InstalledPrograms Programs { get; }

    public UnitManager Units { get; }

    public ContainerRuntime Containers { get; }

    public CommandTable Commands { get; }

    public ProcessLog Console { get; }

    public Signal Changed { get; } = new();

    public string HostKey => State.HostKey;

    public bool IsUp => State.Phase == MachineState.Phases.Up;

    public CancellationToken Power => _power.Token;

    /// <summary>Its hardware has died, so it never boots again.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Uploads and downloads fail.</summary>
    public bool IsDiskFull { get; set; }

    /// <summary>The versions of the kubelet, as v1.36.5, that crash at their start.</summary>
    public HashSet<string> CrashingKubelets { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the kubelet that started last has one of these versions.</summary>
    internal bool HasCrashingKubelet { get; set; }

    public static string FolderOf(World world, Guid id) => Path.Combine(world.StateFolder, "machines", id.ToString());

    public int NextPid() => Interlocked.Increment(ref _lastPid);

    internal AuditLog Audit { get; } = new();

    public bool Authorizes(string key)
    {
        if (World.Faults.IsOn(FaultNames.LateKey) && World.Now < _keyMergedAt)
            return false;
        var given = key.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        const string DropIns = "/etc/ssh/sshd_config.d";
        var settings = Disk.IsFolder(DropIns) ? Disk.List(DropIns).SelectMany(name => Lines($"{DropIns}/{name}")) : [];

        // Without its list of revoked keys, sshd refuses every key.
        if (settings.FirstOrDefault(words => words[0] == "RevokedKeys") is [_, var revoked] && (!Disk.IsFile(revoked) || IsIn(revoked)))
            return false;
        return given.Length >= 2 && IsIn("/home/core/.ssh/authorized_keys.d/ignition");

        IEnumerable<string[]> Lines(string file) => (Disk.ReadText(file) ?? "").Split('\n').Select(line => line.Split(' '));

        bool IsIn(string file) => Lines(file).Any(words => words.Take(2).SequenceEqual(given.Take(2)));
    }

    public void PowerOn(bool isDead)
    {
        isDead |= IsBroken;
        _power = new CancellationTokenSource();
        State.Change(s => (s.Phase, s.BootBegan) = (isDead ? MachineState.Phases.Dead : MachineState.Phases.Booting, World.Now));
        World.Network.Join(this);
        if (!isDead)
            _booting = Boot(BootTime(), _power.Token);
    }

    public void Resume()
    {
        World.Network.Join(this);
        Commands.Transients.Sweep();
        // The machines of earlier releases booted without their sysctls.
        new KernelCommands(this).Boot();
        if (State.Phase == MachineState.Phases.Booting)
            _booting = Boot(BootTime() - World.Pace.ToSimulated(World.Now - State.BootBegan), _power.Token);
        else if (State.Phase == MachineState.Phases.Up)
            Units.Resume([.. State.Units], [.. State.Wanted]);
    }

    public void Attach(string privateAddress, bool isAttached)
    {
        Addresses = [.. Addresses.Except([privateAddress]), .. isAttached ? [privateAddress] : Array.Empty<string>()];
        if (!isAttached)
            World.Network.Leave(this, privateAddress);
        else if (State.Phase != MachineState.Phases.Off)
            World.Network.Join(this);
    }

    public async Task ShutDown()
    {
        var wasUp = IsUp;
        State.Change(s => s.Phase = MachineState.Phases.Off);
        if (wasUp)
        {
            await Task.WhenAll(Units.StopAll(), Containers.StopAll());
        }

        await PowerOff();
    }

    /// <summary>Stops at once, while the cloud still calls it running. A reboot helps.</summary>
    public async Task Hang()
    {
        State.Change(s => s.Phase = MachineState.Phases.Failed);
        await PowerOff();
    }

    public async Task Reboot()
    {
        await ShutDown();
        PowerOn(isDead: false);
    }

    /// <summary>Keeps only the disk and the state, as a kill of the process does.</summary>
    public async Task Abandon()
    {
        State.Freeze();
        await PowerOff();
    }

    public async Task Destroy()
    {
        State.Change(s => s.Phase = MachineState.Phases.Off);
        await Abandon();
        Directory.Delete(_folder, recursive: true);
    }

    public void Dispose()
    {
        _power.Dispose();
        Disk.Dispose();
    }

    private async Task PowerOff()
    {
        await _power.CancelAsync();
        await _booting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(Units.Gone(), Containers.StopAll());
        Ports.Clear();
        World.Network.Leave(this);
    }

    private TimeSpan BootTime()
    {
        var seconds = 25 + (15 * World.Faults.Roll("boot", Name, 1));
        return TimeSpan.FromSeconds(
            World.Faults.IsOn(FaultNames.SlowBoot) && World.Faults.Roll(FaultNames.SlowBoot, Name, 1) < 0.5 ? seconds * 4 : seconds);
    }

    private async Task Boot(TimeSpan time, CancellationToken off)
    {
        try
        {
            await World.Impose(Name, LatencySteps.Boot, time, off);
            if (!State.IgnitionDone)
                FirstBoot();
            BeginBoot();
            State.Change(s => (s.Phase, s.BootedAt) = (MachineState.Phases.Up, World.Now));
            Console.Add($"{Name} login: ");
            World.Network.Changed.Raise();
            Units.StartEnabled();
        }
        catch (OperationCanceledException)
        {
            // The machine was switched off while booting.
        }
        catch (Exception e) when (e is IgnitionException or InvalidOperationException or FormatException or ArgumentException)
        {
            Console.Add($"Ignition failed: {e.Message}\nEntering emergency mode.");
            State.Change(s => s.Phase = MachineState.Phases.Failed);
        }
    }

    private void FirstBoot()
    {
        Disk.WriteText("/etc/hostname", Name + "\n");
        Disk.WriteText("/etc/machine-id", Id.ToString("N") + "\n", "0444");
        new FlatcarUpdates(Disk).Boot(_machine.ImageVersion ?? FlatcarUpdates.UsualVersion);
        Disk.WriteText("/etc/resolv.conf", "nameserver 127.0.0.53\n");
        // Flatcar's baselayout has this folder, but not /opt/cni/bin.
        Disk.MakeFolder("/opt/bin");
        if (World.Faults.IsOn(FaultNames.MissingProgram))
            Programs.Remove("socat");
        _keyMergedAt = World.Now + World.Pace.ToReal(TimeSpan.FromMinutes(1));
        new IgnitionRunner(Disk, Artifacts).Apply(_machine.UserData);
        State.Change(s => s.IgnitionDone = true);
    }

    private void BeginBoot()
    {
        var flatcar = new FlatcarUpdates(Disk);
        flatcar.Boot(flatcar.AfterReboot);
        Disk.Delete("/run");
        Disk.MakeFolder("/run");
        new KernelCommands(this).Boot();
        Commands.Transients.Sweep();
        Disk.WriteText("/run/systemd/resolve/resolv.conf", "nameserver 127.0.0.53\n");
        State.Change(s =>
        {
            s.BootId = Surroundings.Current.NewId().ToString();
            s.Units.Clear();
            s.Containers.Clear();
        });
        Disk.WriteText("/proc/sys/kernel/random/boot_id", State.BootId + "\n", "0444");
    }

    private static string NewHostKey()
    {
        byte[] head = [0, 0, 0, 11, .. "ssh-ed25519"u8, 0, 0, 0, 32];
        return "ssh-ed25519 " + Convert.ToBase64String([.. head, .. RandomNumberGenerator.GetBytes(32)]);
    }
}
