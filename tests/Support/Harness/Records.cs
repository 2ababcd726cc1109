using System.Text;
using System.Text.Json;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Access;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Hosting;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Rehearsals.Harness;

/// <summary>What the program wrote down, read with its own stores while it does not run.</summary>
public sealed class Records : IAsyncDisposable
{
    private readonly string keys;
    private readonly TimeProvider clock;
    private readonly ServiceProvider services;

    /// <param name="data">The data folder.</param>
    /// <param name="keys">The key ring's folder.</param>
    /// <param name="clock">The clock of the stage.</param>
    /// <param name="postgres">The connection string, where hosts share a database.</param>
    public Records(string data, string keys, TimeProvider clock, string? postgres = null)
    {
        (this.keys, this.clock) = (keys, clock);
        var options = new RuntimeOptions
        {
            DatabasePath = Path.Combine(data, "masterplan.db"), PostgresConnection = postgres, IsExclusive = postgres is null,
            WriteTime = clock is VirtualClock ? TimeSpan.Zero : null,
        };
        services = new ServiceCollection()
            .AddSingleton(clock)
            .AddSingleton<ClusterRegistry>()
            .AddSingleton<ResourceLedger>()
            .AddSingleton<DisruptionLock>()
            .AddWorkflowRuntime(options)
            .AddActivities(typeof(ClusterRegistry).Assembly)
            .AddTables<ClusterDatabase>()
            .BuildServiceProvider();
        services.GetRequiredService<ISharedStore>().Open();
    }

    internal ClusterRegistry Clusters => services.GetRequiredService<ClusterRegistry>();

    internal ResourceLedger Ledger => services.GetRequiredService<ResourceLedger>();

    internal DisruptionLock Lock => services.GetRequiredService<DisruptionLock>();

    public IWorkflowDefinitions Definitions => services.GetRequiredService<IWorkflowDefinitions>();

    public IWorkflowInstances Instances => services.GetRequiredService<IWorkflowInstances>();

    internal EtcdBackups Backups => new(Databases, OpenSecrets(), clock);

    private IDbContextFactory<ClusterDatabase> Databases => services.GetRequiredService<IDbContextFactory<ClusterDatabase>>();

    public List<string> ClaimedNodes()
    {
        using var database = Databases.CreateDbContext();
        var claims = database.Database.SqlQuery<string>($"SELECT Subject FROM Claims WHERE Kind = 'work'");
        return [.. claims.AsEnumerable().Select(subject => subject.Split('/')[1])];
    }

    /// <summary>The record of the last upgrade, as it is stored.</summary>
    public string Upgrade()
    {
        using var database = Databases.CreateDbContext();
        return string.Concat(database.Database.SqlQuery<string>($"SELECT Json FROM Claims WHERE Kind = 'upgrade'"));
    }

    /// <summary>The plaintext of every secret, by name, except the audit log's own key.</summary>
    public IReadOnlyDictionary<string, string> Secrets()
    {
        var store = OpenSecrets();
        using var database = Databases.CreateDbContext();
        return database.Secrets.Select(row => row.Name).Where(name => name != AuditKey.Name).ToList()
            .ToDictionary(name => name, name => Encoding.UTF8.GetString(store.Read(name)!), StringComparer.Ordinal);
    }

    /// <summary>The store of secrets, to change what lies in it.</summary>
    public List<string> Documents()
    {
        using var database = Databases.CreateDbContext();
        return [.. database.Documents.Select(row => row.Name)];
    }

    internal SecretStore OpenSecrets() => new(Databases, DataProtectionProvider.Create(new DirectoryInfo(keys), builder => builder.SetApplicationName("masterplan")).CreateProtector("masterplan.secrets"));

    /// <summary>The public half of the key that opens a cluster's nodes.</summary>
    public string SshPublicKey(string cluster) => JsonSerializer.Deserialize<SshKey>(Secrets()[$"clusters/{cluster}/ssh"])!.PublicKey;

    /// <summary>A run and everything that it dispatched.</summary>
    public async Task<IReadOnlyList<WorkflowInstance>> TreeAsync(string run) => [await Instances.GetAsync(run), .. await Instances.DescendantsAsync(run)];

    public ValueTask DisposeAsync() => services.DisposeAsync();
}
