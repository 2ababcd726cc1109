using System.IO.Hashing;

namespace Masterplan.Rehearsal.Faults;

/// <summary>The same names and seed give the same faults for each subject, however calls interleave.</summary>
internal sealed class FaultPlan
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, string Subject), (int Asked, int Struck)> _counts = [];
    private HashSet<string> _names = [];

    public FaultPlan(IEnumerable<string> names, int seed) => Switch(names, seed);

    public int Seed { get; private set; }

    public IReadOnlyCollection<string> Names => _names;

    public bool IsOn(string name) => _names.Contains(name);

    /// <summary>Also if the fault is aimed at this master's cluster, as in etcd-full@demo.</summary>
    internal bool IsOnFor(string name, string master)
    {
        var end = master.LastIndexOf("-master-", StringComparison.Ordinal);
        return IsOn(name) || (end > 0 && IsOn($"{name}@{master[..end]}"));
    }

    internal bool SnapshotsHoldTheirVolume =>
        !IsOn(FaultNames.SnapshotsCascade) && !IsOn(FaultNames.SnapshotsSurvive);

    public void Switch(IEnumerable<string> faults, int seed)
    {
        HashSet<string> next = [.. faults];
        var unknown = next.Except(FaultNames.All).Where(name => !IsAimed(name)).Order().ToList();
        if (unknown.Count > 0)
            throw new ArgumentException(
                $"No fault is called '{string.Join("', '", unknown)}'. Known: {string.Join(", ", FaultNames.All)}.");
        lock (_gate)
        {
            _names = next;
            Seed = seed;
            _counts.Clear();
        }
    }

    public void Set(string name, bool isOn) => Switch(isOn ? _names.Append(name) : _names.Except([name]), Seed);

    public bool Strikes(string name, string subject, double chance, int atMost = 3)
    {
        if (!IsOn(name))
            return false;
        lock (_gate)
        {
            var (asked, struck) = _counts.GetValueOrDefault((name, subject));
            var strikes = struck < atMost && Roll(name, subject, asked + 1) < chance;
            _counts[(name, subject)] = (asked + 1, strikes ? struck + 1 : struck);
            return strikes;
        }
    }

    /// <summary>A repeatable number in [0, 1).</summary>
    public double Roll(string name, string subject, int count) =>
        XxHash64.HashToUInt64(Encoding.UTF8.GetBytes($"{name}\n{subject}\n{count}"), Seed) / (ulong.MaxValue + 1.0);

    private static bool IsAimed(string name) => name.Split('@') is [FaultNames.EtcdFull, [_, ..]];
}

/// <summary>docs/reference/simulation.md describes each fault.</summary>
internal static class FaultNames
{
    public const string Api5xx = "api-5xx";
    public const string Api429 = "api-429";
    public const string LostResponse = "lost-response";
    public const string OperationFailure = "operation-failure";
    public const string SlowBoot = "slow-boot";
    public const string DeadNode = "dead-node";
    public const string ConnectionReset = "connection-reset";
    public const string EtcdPortBusy = "etcd-port-busy";
    public const string EtcdFull = "etcd-full";
    public const string SlowApiServer = "slow-apiserver";
    public const string PdbBlocks = "pdb-blocks";
    public const string Quota = "quota";
    public const string LostLabels = "lost-labels";
    public const string LateKey = "late-key";
    public const string LateList = "late-list";
    public const string BusyElasticIp = "busy-elastic-ip";
    public const string NoPrivateGroups = "no-private-groups";
    public const string LegacyBoot = "legacy-boot";
    public const string NarrowPolicy = "narrow-policy";
    public const string ClockSkew = "clock-skew";
    public const string WrongAddress = "wrong-address";
    public const string LostRoutes = "lost-routes";
    public const string DnsTypo = "dns-typo";
    public const string OtherFingerprint = "other-fingerprint";
    public const string StorageQuota = "storage-quota";
    public const string SnapshotsCascade = "snapshots-cascade";
    public const string SnapshotsSurvive = "snapshots-survive";
    public const string MissingProgram = "missing-program";

    public static IReadOnlyList<string> All { get; } =
    [
        Api5xx, Api429, LostResponse, OperationFailure, SlowBoot, DeadNode, ConnectionReset, EtcdPortBusy, SlowApiServer, PdbBlocks,
        Quota, LostLabels, LateKey, BusyElasticIp, NoPrivateGroups, LegacyBoot, EtcdFull, NarrowPolicy, ClockSkew, WrongAddress,
        LostRoutes, DnsTypo, OtherFingerprint, StorageQuota, SnapshotsCascade, SnapshotsSurvive, MissingProgram, LateList,
    ];
}
