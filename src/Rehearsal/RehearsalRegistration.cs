using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Machines;
using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Processes;
using Microsoft.AspNetCore.Routing;

namespace Masterplan.Rehearsal;

internal sealed class RehearsalRegistration(
    StateFolder folder, TimeProvider clock, RehearsalAddresses addresses, RehearsalDescription description)
{
    private readonly long _started = clock.GetTimestamp();

    internal RehearsalAddresses Addresses => addresses;

    internal RehearsalDescription Description { get; private set; } = description;

    internal TimeSpan Uptime => clock.GetElapsedTime(_started);

    internal static async Task<RehearsalRegistration> OfAsync(StateFolder folder, RehearsalOptions options, TimeProvider clock,
        CancellationToken cancellationToken)
    {
        var before = DescriptionFile.Read(folder.Description);
        var addresses = options.Addresses ?? new(await AddressBlock.ClaimAsync(folder.Path, before?.Block, clock, cancellationToken));
        using var process = System.Diagnostics.Process.GetCurrentProcess();
        return new(folder, clock, addresses, new(
            addresses.Block,
            addresses.Endpoint,
            before?.ApiKey ?? Credentials.NewKey(),
            before?.ApiSecret ?? Credentials.NewSecret(),
            options.Speed,
            options.Faults,
            options.Seed,
            RehearsalDescription.ThisBuild,
            process.Id,
            process.StartTime.ToUniversalTime()));
    }

    internal void Publish() => DescriptionFile.Write(folder.Description, Description);

    internal void Update(Func<RehearsalDescription, RehearsalDescription> change)
    {
        Description = change(Description);
        Publish();
    }
}

/// <summary>Must register <see cref="Machines.IMachines"/>.</summary>
internal interface IRehearsalModule
{
    void AddServices(IServiceCollection services);

    void MapRoutes(IEndpointRouteBuilder routes);
}

/// <summary>In 127.88.block.0/24, .1 is the API, .2 to .9 are elastic IPs, and .10 to .254 are nodes and further elastic IPs.</summary>
internal sealed class RehearsalAddresses(int block, string network = "127.88")
{
    public const int Port = 8088;
    public const int FirstNode = 10;
    public const int MaxNodes = 245;
    public const int FirstElasticIp = 2;
    public const int MaxElasticIps = 8;

    public int Block => block;

    public string Api => Address(1);

    public string Endpoint => $"http://{Api}:{Port}/v2";

    public string EndpointOf(string zone) => $"http://{Api}:{Port}/{zone}/v2";

    public string Address(int last) => $"{network}.{block}.{last}";
}

internal sealed record RehearsalOptions
{
    public const double DefaultSpeed = 60;

    /// <summary>Masterplan's data folder. The rehearsal uses <see cref="Folder"/> below it.</summary>
    public required string DataFolder { get; init; }

    /// <summary>Simulated seconds per real second.</summary>
    public double Speed { get; init; } = DefaultSpeed;

    /// <summary>For real nodes, which start and stop in real time: the health checks of elastic IPs ignore the speed.</summary>
    public bool ChecksHealthInRealTime { get; init; }

    public IReadOnlyList<string> Faults { get; init; } = [];

    /// <summary>Decides which calls fail, and how long operations take.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>For many clusters: 100 of each resource, where a new account has 5 or 15.</summary>
    public bool HasLargeQuotas { get; init; }

    /// <summary>If unset, a free block of loopback addresses is claimed.</summary>
    public RehearsalAddresses? Addresses { get; init; }

    public string Folder => Path.Combine(DataFolder, "rehearsal");
}

internal static class RehearsalServer
{
    private const int CannotServe = 1;

    public static async Task<int> RunAsync(RehearsalOptions options, IRehearsalModule module, CancellationToken cancellationToken = default)
    {
        try
        {
            await using var rehearsal = await RunningRehearsal.StartAsync(options, module, cancellationToken);
            await rehearsal.WaitAsync(cancellationToken);
            return 0;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or ArgumentException)
        {
            await Console.Error.WriteLineAsync(e.Message, CancellationToken.None);
            return CannotServe;
        }
    }
}

internal sealed class SimulatedNodesModule : IRehearsalModule
{
    public void AddServices(IServiceCollection services) => services
        .AddSingleton(provider => new SimulatedNodes(
            provider.GetRequiredService<RehearsalOptions>().Folder,
            provider.GetRequiredService<Pace>(),
            provider.GetRequiredService<LatencyLog>(),
            provider.GetRequiredService<FaultPlan>(),
            provider.GetRequiredService<RehearsalAddresses>()))
        .AddSingleton<IMachines>(provider => provider.GetRequiredService<SimulatedNodes>());

    public void MapRoutes(IEndpointRouteBuilder routes)
    {
        var policy = routes.ServiceProvider.GetRequiredService<Cloud.Resources.SecurityPolicy>();
        var nodes = routes.ServiceProvider.GetRequiredService<SimulatedNodes>();
        nodes.World.Network.Admits = policy.Admits;
        nodes.World.Network.Forwards = routes.ServiceProvider.GetRequiredService<ElasticIps.Forwarders>().TargetsOf;
        nodes.MapRoutes(routes, new(policy.SshNetworksOf, nodes.World.Faults));
    }
}
