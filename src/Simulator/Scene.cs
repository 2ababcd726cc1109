using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Aiming;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator;

/// <summary>
/// Everything that takes part in one history: the clock, the world, the host and the people.
/// </summary>
internal sealed class Scene : IAsyncDisposable
{
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(10);
    private readonly ScratchFolder _folder = new();
    private readonly Random _seeds;
    private readonly VirtualProcess _worldProcess;
    private readonly List<VirtualProcess> _processes = [];
    private RunningRehearsal? _rehearsal;

    public Scene(History history, SimulationSetup setup, VirtualClock clock, MemoryNetwork network)
    {
        (History, Setup, Clock, Network) = (history, setup, clock, network);

        // The ids of a prepared cluster must not be drawn again.
        _seeds = new(setup.Prepared is null ? history.Seed : History.Scramble(history.Seed));
        _worldProcess = NewProcess();
        Plan = new(history.Spec);
        Story = new(this);
        Agenda = new(clock);
        Runs = new(Name, clock);
        Host = new(this);
        Host.Lost += Runs.Forget;
        DatabaseCopies = new(this);
        Terminal = new(this, Host);
        Internet = new(this);
        Workloads = new(this);
        Tenants = new(this);
        Database = new(this);
        Portal = new(this);
        Injuries = new(clock);
    }

    public History History { get; }

    public SimulationSetup Setup { get; }

    public VirtualClock Clock { get; }

    public MemoryNetwork Network { get; }

    public SimulatedWorld World { get; private set; } = null!;

    public Story Story { get; }

    public Agenda Agenda { get; }

    public RunWatch Runs { get; }

    public ChangeWatch Changes { get; } = new();

    public SimulatedHost Host { get; }

    public DatabaseCopies DatabaseCopies { get; }

    public Terminal Terminal { get; }

    public Internet Internet { get; }

    public Workloads Workloads { get; }

    public Tenants Tenants { get; }

    public DatabaseTeam Database { get; }

    public Portal Portal { get; }

    public Injuries Injuries { get; }

    public Excuses Excuses { get; } = new();

    public WallCalendar Calendar => new(Plan.Spec.Maintenance);

    /// <summary>The spec that Masterplan has accepted last, with the cluster's version.</summary>
    public ClusterPlan Plan { get; set; }

    /// <summary>The machines that have been well at some time.</summary>
    public HashSet<Guid> Built { get; } = [];

    /// <summary>The files of the key ring that no longer encrypt, with the time of their replacement.</summary>
    public Dictionary<string, DateTimeOffset> ReplacedKeys { get; } = [];

    /// <summary>The bootstrap or the teardown, which a person repeats until it is done.</summary>
    public IReadOnlyList<string>? Insisted { get; set; }

    /// <summary>Whether a person has asked for the teardown.</summary>
    public bool IsEnding { get; set; }

    /// <summary>The records were lost or replaced, and the cluster has not come to rest since.</summary>
    public bool IsTakingOver { get; set; }

    /// <summary>False if a person has cancelled the replacement of disks for good, to leave work for the cleanup.</summary>
    public bool WantsNewDisks { get; set; } = true;

    /// <summary>When the host or the cloud's API last came back.</summary>
    public DateTimeOffset LastOutage { get; set; }

    /// <summary>The first broken promise. It ends the history.</summary>
    public Violation? Violation { get; private set; }

    public string Name => History.Spec.Name;

    public KubernetesVersion Version => KubernetesVersion.Parse(Plan.Spec.Kubernetes.Version);

    public string Folder => _folder.Path;

    public DateTimeOffset Now => Clock.GetUtcNow();

    public Task OpenAsync() => Setup.Prepared is { } folder ? OpenSavedAsync(folder) : OpenEmptyAsync();

    /// <summary>Ends the host and the world, and copies them into this folder.</summary>
    public async Task SaveAsync(string folder)
    {
        await Host.KillAsync();
        var (foreign, keys) = (Portal.Foreign.Select(one => one.Id).ToList(), World.Cluster!.SecretsKeys);
        await StopWorldAsync();
        ScratchFolder.Copy(Folder, folder);
        new SavedScene(Now, foreign, Internet.Copies.Bucket.Objects, keys).Write(folder);
    }

    public VirtualProcess NewProcess()
    {
        _processes.Add(new(Clock, Network, _seeds.Next()));
        return _processes[^1];
    }

    public void Break(Promise promise, string how) => Violation ??= new(promise, how, Now);

    public bool IsMaster(NodeState node) => node.Name.StartsWith($"{Name}-master-", StringComparison.Ordinal);

    public bool IsPlanned(NodeState node) => Plan.AllNodes.Any(planned => planned.Name == node.Name);

    public bool IsWell(NodeState node) =>
        node.IsReady && (!IsMaster(node) || node is { ApiServer: not null, Etcds.Count: 2 });

    /// <summary>
    /// It has been well, the spec has it, and neither a fault nor a person has taken it away.
    /// </summary>
    public bool IsExpectedToWork(NodeState node) =>
        Built.Contains(node.Id) && !Injuries.Excuses(node) && IsPlanned(node);

    public async ValueTask DisposeAsync()
    {
        // Static tables of libraries would keep a process alive that was only abandoned.
        foreach (var process in _processes.Skip(1))
            await process.KillAsync();
        Portal.Dispose();
        await StopWorldAsync();
        await _worldProcess.KillAsync();
        _folder.Dispose();
    }

    private async Task OpenEmptyAsync()
    {
        await StartWorldAsync();
        await Host.StartAsync();
        Setup.CancellationToken.ThrowIfCancellationRequested();
        await Portal.CreateForeignAsync();
    }

    private async Task OpenSavedAsync(string folder)
    {
        var saved = SavedScene.Read(folder);
        ScratchFolder.Copy(folder, Folder);
        Clock.Sleep(saved.Time - Now);
        await StartWorldAsync();
        Portal.RememberForeign(World.Resources().Where(one => saved.Foreign.Contains(one.Id)));
        foreach (var (path, content) in saved.Bucket)
            Internet.Copies.Bucket.Upload(path, content);

        while (World.Writable is null || !World.Nodes().All(IsWell))
        {
            if (Now - saved.Time > LongestStart)
                throw new TimeoutException($"The prepared cluster in '{folder}' does not start.");
            await Task.Delay(TimeSpan.FromSeconds(1), Clock);
        }

        foreach (var (secret, key) in saved.SecretsKeys)
            World.Cluster!.SecretsKeys[secret] = key;
        await Host.StartAsync();
        await Host.AddUserWorkflowsAsync();
    }

    private async Task StartWorldAsync()
    {
        var options = new RehearsalOptions
        {
            DataFolder = Path.Combine(Folder, "world"), Seed = History.Seed, HasLargeQuotas = true,
        };
        _rehearsal = await RunningRehearsal.StartAsync(_worldProcess, options);
        World = new(_rehearsal);
        Internet.Open();
        Setup.CancellationToken.ThrowIfCancellationRequested();
    }

    private async Task StopWorldAsync()
    {
        if (_rehearsal is not null)
            await _rehearsal.DisposeAsync();
        _rehearsal = null;
    }
}

/// <summary>Runs a command line of this program, and returns its exit code.</summary>
internal delegate Task<int> CommandLine(string[] arguments, CancellationToken cancellationToken);

internal sealed record SimulationSetup(CommandLine Program, IReadOnlyList<WorkflowFile> Workflows)
{
    public Tally Tally { get; init; } = new(Workflows);

    /// <summary>Called for each line of a history, except for the trials of shrinking.</summary>
    public Action<StoryLine> Report { get; init; } = _ => { };

    /// <summary>Tests plant faults in the host's services.</summary>
    public Action<IServiceCollection> Plant { get; init; } = _ => { };

    /// <summary>Tests skip the bootstrap, and begin with what <see cref="Life.PrepareAsync"/> has left in this folder.</summary>
    public string? Prepared { get; init; }

    /// <summary>A trial that has broken no promise by then is given up.</summary>
    public DateTimeOffset EndsAt { get; init; } = DateTimeOffset.MaxValue;

    public CancellationToken CancellationToken { get; init; }
}
