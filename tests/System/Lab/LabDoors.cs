using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Ssh;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Lab.Tests;

/// <summary>Masterplan's own SSH door to nodes of the lab, with a key and a memory of host keys that are the tests'.</summary>
public sealed class LabDoors : IAsyncDisposable
{
    private readonly ServiceProvider services;

    private LabDoors(ServiceProvider services) => this.services = services;

    /// <summary>What opens the nodes.</summary>
    internal SshKey Key { get; } = SshKey.Create("masterplan@lab");

    internal HostKeys HostKeys => services.GetRequiredService<HostKeys>();

    /// <summary>Makes the door; what it remembers lies in the folder.</summary>
    public static async Task<LabDoors> CreateAsync(string folder)
    {
        var services = new ServiceCollection()
            .AddSingleton(TimeProvider.System)
            .AddDbContextFactory<ClusterDatabase>(options => options.UseSqlite($"Data Source={folder}/doors.db"))
            .AddSingleton<ClusterRegistry>()
            .AddSingleton<HostKeys>()
            .AddSingleton<SshBastions>()
            .AddSingleton<INodeConnector, SshConnector>()
            .BuildServiceProvider();
        await using var database = await services.GetRequiredService<IDbContextFactory<ClusterDatabase>>().CreateDbContextAsync();
        await database.Database.EnsureCreatedAsync();
        return new(services);
    }

    /// <summary>The way to a node.</summary>
    internal NodeTarget Target(string cluster, string node, string address) => new(cluster, node, address, Key);

    /// <summary>Opens a node.</summary>
    internal Task<INode> OpenAsync(NodeTarget target) => services.GetRequiredService<INodeConnector>().OpenAsync(target, TestContext.Current.CancellationToken);

    /// <summary>Forgets a node's host key: another machine has taken its place.</summary>
    public Task ForgetAsync(string cluster, string node) => services.GetRequiredService<ClusterRegistry>().RememberAsync(cluster, node, row => row.HostKey = null);

    public async ValueTask DisposeAsync()
    {
        await services.DisposeAsync();
        SqliteConnection.ClearAllPools();
    }
}
