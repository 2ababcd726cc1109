using System.Text.Json.Serialization;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Nodes.Etcd;

internal sealed class EtcdCluster
{
    private readonly World _world;
    private readonly string _folder;
    private readonly Lock _gate = new();
    private readonly List<EtcdMember> _running = [];
    private bool _electing;

    public EtcdCluster(World world, Guid id)
    {
        _world = world;
        Id = id;
        _folder = FolderOf(world, id);
        Directory.CreateDirectory(_folder);
        var file = Path.Combine(_folder, "members.json");
        Register = File.Exists(file) ? JsonSerializer.Deserialize<Membership>(File.ReadAllText(file))! : new Membership();
        Keys = new Keyspace(_folder);
        Space = new EtcdSpace(world, this);
        Missed = new(world, this);
        Keys.Changed += Missed.Notice;
    }

    public Guid Id { get; }

    public ulong NumericId => BitConverter.ToUInt64(Id.ToByteArray(), 0) >> 1;

    public Membership Register { get; private set; }

    public Keyspace Keys { get; }

    public EtcdSpace Space { get; }

    internal MissedWrites Missed { get; }

    public EtcdMember? Leader { get; private set; }

    public Signal Changed { get; } = new();

    public IReadOnlyList<EtcdMember> Running
    {
        get
        {
            lock (_gate)
                return [.. _running];
        }
    }

    private int Quorum => (Register.Voters.Count() / 2) + 1;

    public static string FolderOf(World world, Guid id) => Path.Combine(world.StateFolder, "etcd", id.ToString());

    public void Save(Action<Membership> change)
    {
        lock (_gate)
        {
            change(Register);
            var file = Path.Combine(_folder, "members.json");
            File.WriteAllText(file + ".new", JsonSerializer.Serialize(Register));
            File.Move(file + ".new", file, overwrite: true);
        }
    }

    public void Join(EtcdMember member)
    {
        lock (_gate)
        {
            _running.Add(member);
            member.Cluster = this;
            Save(r =>
            {
                var slot = r.Members.First(m => m.PeerUrl == member.PeerUrl);
                member.Id = slot.Id;
                (slot.Name, slot.Joined) = (member.Name, true);
            });
        }

        UpdateLeader();
    }

    public void Leave(EtcdMember member)
    {
        lock (_gate)
            _running.Remove(member);

        UpdateLeader();
    }

    public void UpdateLeader()
    {
        lock (_gate)
        {
            if (Leader is not null && !CanLead(Leader))
                Leader = null;
            CatchUp();
            if (Leader is null && !_electing && _running.Any(CanLead))
            {
                _electing = true;
                _ = Elect();
            }
        }

        Changed.Raise();
        _world.Network.Changed.Raise();
    }

    public bool TryMoveLeader(ulong id)
    {
        lock (_gate)
        {
            if (_running.Find(member => member.Id == id) is not { } heir || !CanLead(heir))
                return false;
            Leader = heir;
            Save(r => r.Term++);
        }

        Changed.Raise();
        _world.Network.Changed.Raise();
        return true;
    }

    /// <summary>The members that do not run, and have had every write so far.</summary>
    internal List<Slot> NewlyAbsent()
    {
        lock (_gate)
            return Register.Members.FindAll(slot => slot.Joined && slot.BehindSince is null && !Runs(slot));
    }

    /// <summary>Only a leader sends a member the writes that it has missed.</summary>
    private void CatchUp()
    {
        var returned = Register.Members.FindAll(slot => slot.BehindSince is not null && Runs(slot));
        if (Leader is not null && returned.Count > 0)
            Save(_ => returned.ForEach(slot => slot.BehindSince = null));
    }

    private bool Runs(Slot slot) => _running.Exists(member => member.Id == slot.Id);

    private bool CanLead(EtcdMember member) =>
        _running.Contains(member) && IsVoter(member) && _running.Count(r => IsVoter(r) && member.Reaches(r)) >= Quorum;

    private bool IsVoter(EtcdMember member) => Register.Voters.Any(m => m.Id == member.Id);

    private async Task Elect()
    {
        var first = Running[0];
        if (!Running.All(r => r.IsRestored))
            await _world.Impose(first.Machine.Name, LatencySteps.EtcdElection, TimeSpan.FromSeconds(first.Name.Length % 2 == 0 ? 1.6 : 2),
                CancellationToken.None);
        lock (_gate)
        {
            _electing = false;
            Leader = _running.Where(CanLead).MaxBy(r => r.Id);
            if (Leader is not null)
                Save(r => r.Term++);
            CatchUp();
        }

        Changed.Raise();
        _world.Network.Changed.Raise();
    }

    public sealed class Membership
    {
        public ulong Term { get; set; } = 1;

        public List<Slot> Members { get; set; } = [];

        /// <summary>Bytes of old revisions, on every member.</summary>
        public long History { get; set; }

        public long Compacted { get; set; }

        public bool HasAlarm { get; set; }

        public bool WasFilled { get; set; }

        [JsonIgnore]
        public IEnumerable<Slot> Voters => Members.Where(member => !member.IsLearner);
    }

    public sealed class Slot
    {
        public ulong Id { get; set; }

        public string Name { get; set; } = "";

        public string PeerUrl { get; set; } = "";

        public bool Joined { get; set; }

        public bool IsLearner { get; set; }

        /// <summary>The time of the first write that it lacks.</summary>
        public DateTimeOffset? BehindSince { get; set; }

        /// <summary>Bytes that a defragmentation returns.</summary>
        public long Unused { get; set; }
    }
}
