using System.Globalization;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Lab.Linux;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Lab.Tests;

/// <summary>Three masters, booted from the user data that Masterplan renders and reached over its own SSH door; nothing is configured on them.</summary>
public sealed class LabCluster : IAsyncLifetime
{
    private static readonly TimeSpan BootTime = TimeSpan.FromMinutes(3);
    private LabDoors? doors;
    private LinuxMachines? machines;
    private Mirror? mirror;

    internal ClusterPlan Plan { get; } = new(ClusterSpecReader.Read($"artifacts: {{ mirror: \"{Mirror.Address}\" }}", "lab"));

    internal HostKeys HostKeys => doors!.HostKeys;

    private KubernetesVersion Version => KubernetesVersion.Parse(Plan.Spec.Kubernetes.Version);

    public async ValueTask InitializeAsync()
    {
        if (!LabHost.CanRun)
            return;
        var image = await BaseImage.GetAsync();
        doors = await LabDoors.CreateAsync(LabFolder.Create().Path);
        var software = StandIns.Provide(LabFolder.Create().Path, image, Plan.Spec, Version);
        machines = await LinuxMachines.OpenAsync(image, software);
        mirror = await Mirror.StartAsync(software.Downloads);
        await Task.WhenAll(Plan.Masters.Select(node => LaunchAsync(node.Name)));
    }

    public async ValueTask DisposeAsync()
    {
        if (doors is not null)
            await doors.DisposeAsync();
        if (machines is not null)
            await machines.DisposeAsync();
        if (mirror is not null)
            await mirror.DisposeAsync();
    }

    internal LinuxNode Node(string name) => machines!.Node(name);

    internal NodeTarget Target(string name) => doors!.Target(Plan.Name, name, AddressOf(Plan.Node(name)));

    /// <summary>Opens a node, waiting for it while it boots.</summary>
    internal async Task<INode> OpenAsync(string name)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                return await doors!.OpenAsync(Target(name));
            }
            catch (NodeException e) when (e.IsTransient && TimeProvider.System.GetElapsedTime(started) < BootTime)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, TestContext.Current.CancellationToken);
            }
        }
    }

    internal Task PlaceVolumeAsync(Guid volume, int gib, string name) =>
        machines!.PlaceVolumeAsync(volume, gib, Node(name).Machine.Id, TestContext.Current.CancellationToken);

    /// <summary>Runs one program on a node.</summary>
    internal async Task<CommandResult> RunAsync(string name, params string[] argv)
    {
        await using var node = await OpenAsync(name);
        return await node.RunAsync(new(argv), TestContext.Current.CancellationToken);
    }

    /// <summary>Waits for something to come true, and says what did not.</summary>
    public static async Task UntilAsync(string what, Func<Task<bool>> holds, Func<Task<string>>? found = null, int seconds = 180)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!await holds())
        {
            if (TimeProvider.System.GetElapsedTime(started).TotalSeconds > seconds)
                throw new TimeoutException($"Not within {seconds.ToString(CultureInfo.InvariantCulture)} s: {what}. {(found is null ? "" : await found())}");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Boots one more machine, from a user data of its own where one is given; answers why it never came up, or null.</summary>
    public async Task<string?> LaunchAsync(string name, Func<string, string>? change = null)
    {
        var node = Plan.Node(name);
        var userData = IgnitionConfig.Render(Plan, node, Version, doors!.Key.PublicKey, mirror!.Checksums);
        var machine = new Machine(Guid.NewGuid(), name, AddressOf(node), change?.Invoke(userData) ?? userData, 2, 4L << 30, 50);
        await machines!.CreateAsync(machine, CancellationToken.None);
        return machines.FailureOf(machine.Id)?.Message;
    }

    private static string AddressOf(PlannedNode node) => $"10.88.{(node.Role == NodeRole.Master ? 2 : 3)}.{node.Number}";
}
