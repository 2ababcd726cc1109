using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Rehearsal.Nodes.Disks;

namespace Masterplan.Rehearsal.Nodes.Units;

internal sealed class UnitManager(SimulatedMachine machine)
{
    private readonly ConcurrentDictionary<string, Unit> _units = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, Unit>> All => _units;

    public Unit Get(string name) => _units.GetOrAdd(Full(name), n => new Unit(machine, n));

    public bool IsActive(string name) => _units.TryGetValue(name, out var unit) && unit.ActiveState == "active";

    public static string Full(string name) => name.Contains('.', StringComparison.Ordinal) ? name : name + ".service";

    /// <summary>Starts required units first. Returns null, or the error that systemctl would print.</summary>
    public async Task<string?> Start(string name, CancellationToken cancellationToken)
    {
        name = Full(name);
        if (UnitFile.IsMasked(machine.Disk, name))
            return $"Failed to start {name}: Unit {name} is masked.";
        if (!UnitFile.Exists(machine.Disk, name))
            return $"Failed to start {name}: Unit {name} not found.";
        var file = UnitFile.Load(machine.Disk, name);
        foreach (var needed in file.All("Requires").SelectMany(r => r.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(n => n != name && !IsActive(n)))
            if (await Start(needed, cancellationToken) is { } fault)
                return $"A dependency job for {name} failed. {fault}";
        foreach (var wanted in file.All("Wants").Where(n => n == TunnelFiles.Unit && !IsActive(n)))
            await Start(wanted, cancellationToken);
        return await Get(name).Start(isRestored: false, cancellationToken);
    }

    /// <summary>Respects After= among the given units. <paramref name="stopsFirst"/> stops each of them first.</summary>
    public Task<string?[]> StartAll(IReadOnlyCollection<string> names, bool stopsFirst, CancellationToken cancellationToken)
    {
        machine.State.Change(state => state.Wanted.UnionWith(names.Select(Full)));
        var jobs = new Dictionary<string, Lazy<Task<string?>>>(StringComparer.Ordinal);
        foreach (var name in names)
            jobs[name] = new(() => StartInOrder(name, jobs, stopsFirst, cancellationToken));
        return Task.WhenAll(jobs.Values.Select(job => job.Value));
    }

    public Task Stop(string name) => Get(name).Stop();

    public void StartEnabled()
    {
        var enabled = UnitFile.EnabledUnits(machine.Disk).ToList();
        machine.State.Change(state => state.Wanted.UnionWith(enabled));
        _ = StartAll(enabled, stopsFirst: false, machine.Power);
    }

    /// <summary>Active units continue at once. The others start from the beginning.</summary>
    public void Resume(IReadOnlyCollection<string> active, IReadOnlyCollection<string> wanted)
    {
        foreach (var name in active.OrderBy(n => n == "kubelet.service"))
            _ = Get(name).Start(isRestored: true, machine.Power);
        foreach (var name in wanted.Except(active))
            _ = Start(name, machine.Power);
    }

    public async Task StopAll() => await Task.WhenAll(_units.Values.Select(u => u.Stop()));

    public async Task Gone()
    {
        await Task.WhenAll(_units.Values.Select(u => u.Gone));
        _units.Clear();
    }

    private async Task<string?> StartInOrder(string name, Dictionary<string, Lazy<Task<string?>>> jobs, bool stopsFirst,
        CancellationToken cancellationToken)
    {
        await Task.Yield();
        if (stopsFirst)
            await Get(name).Stop(isRestarting: true);
        var before = UnitFile.Load(machine.Disk, name).All("After").SelectMany(a => a.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        foreach (var earlier in before.Where(b => b != name && jobs.ContainsKey(b)))
            await jobs[earlier].Value;
        return await Start(name, cancellationToken);
    }
}

/// <summary>A systemd unit with its drop-ins. Knows only the settings that rendered units use.</summary>
internal sealed class UnitFile
{
    private const string Folder = "/etc/systemd/system";
    private static readonly string[] Vendor = ["containerd.service", "flanneld.service", "locksmithd.service", "update-engine.service"];
    private static readonly string[] VendorEnabled = ["containerd.service", "locksmithd.service", "update-engine.service"];
    private readonly Dictionary<string, List<string>> _values = new(StringComparer.Ordinal);

    public Dictionary<string, string> Environment => All("Environment").Select(e => e.Split('=', 2))
        .GroupBy(e => e[0]).ToDictionary(e => e.Key, e => e.Last()[1], StringComparer.Ordinal);

    public static bool IsMasked(Disk disk, string name) => disk.ReadLink($"{Folder}/{name}") == "/dev/null";

    public static bool IsEnabled(Disk disk, string name) => !IsMasked(disk, name)
        && (WantLinks(disk, name).Any() || (VendorEnabled.Contains(name) && !disk.Exists($"{Folder}/{name}.vendor-disabled")));

    public static bool Exists(Disk disk, string name) => disk.IsFile($"{Folder}/{name}") || Vendor.Contains(name);

    public static IEnumerable<string> EnabledUnits(Disk disk) =>
        Wants(disk).SelectMany(disk.List).Concat(VendorEnabled).Distinct().Where(n => IsEnabled(disk, n) && Exists(disk, n));

    public static IEnumerable<string> WantLinks(Disk disk, string name) =>
        Wants(disk).Select(folder => $"{folder}/{name}").Where(p => disk.ReadLink(p) is not null);

    public static UnitFile Load(Disk disk, string name)
    {
        var unit = new UnitFile();
        unit.Read(disk.ReadText($"{Folder}/{name}") ?? Default(name));
        foreach (var dropin in disk.List($"{Folder}/{name}.d").Where(n => n.EndsWith(".conf", StringComparison.Ordinal)))
            unit.Read(disk.ReadText($"{Folder}/{name}.d/{dropin}") ?? "");
        return unit;
    }

    public IReadOnlyList<string> All(string key) => _values.GetValueOrDefault(key) ?? [];

    public string? Last(string key) => All(key) is [.., var last] ? last : null;

    /// <summary>A time such as 5s. Null means no limit.</summary>
    public TimeSpan? Seconds(string key) =>
        Last(key) is null or "infinity" or "0" ? null : TimeSpan.FromSeconds(int.Parse(Last(key)!.TrimEnd('s')));

    /// <summary>Splits a command and replaces variables such as <c>${NAME}</c>.</summary>
    public string[] Words(string command) =>
        Environment.Aggregate(command, (text, variable) => text.Replace($"${{{variable.Key}}}", variable.Value, StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> Wants(Disk disk) =>
        disk.List(Folder).Where(n => n.EndsWith(".wants", StringComparison.Ordinal)).Select(n => $"{Folder}/{n}");

    private static string Default(string name) => name == "containerd.service"
        ? "[Service]\nType=notify\nExecStart=/usr/bin/containerd --config "
            + "${CONTAINERD_CONFIG}\nEnvironment=CONTAINERD_CONFIG=/usr/share/containerd/config.toml\nRestart=always\n"
        : $"[Service]\nType=simple\nExecStart=/usr/lib/systemd/{Path.GetFileNameWithoutExtension(name)}\n";

    private void Read(string text)
    {
        var section = "";
        foreach (var line in text.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n').Select(l => l.Trim()))
            if (line.StartsWith('['))
                section = line.Trim('[', ']');
            else if (line.Length > 0 && line[0] is not ('#' or ';') && line.IndexOf('=', StringComparison.Ordinal) is > 0 and var at)
                Add(section == "Install" ? $"Install.{line[..at]}" : line[..at], line[(at + 1)..].Trim());
    }

    private void Add(string key, string value)
    {
        if (!_values.TryGetValue(key, out var list))
            _values[key] = list = [];
        if (value.Length == 0)
            list.Clear();
        else
            list.Add(value);
    }
}
