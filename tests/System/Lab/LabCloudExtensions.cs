using System.Text.Json;
using Masterplan.Activities.Clusters.Records;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Lab.Tests;

/// <summary>Runs the program on a lab's cloud, and reads its JSON output.</summary>
internal static class LabCloudExtensions
{
    /// <summary>Runs the program until it prints the wanted line, then kills it. Fails if it ends before.</summary>
    public static async Task KillAtAsync(this LabCloud cloud, Func<JsonElement, bool> wanted, params string[] arguments)
    {
        using var running = cloud.Start(arguments);
        await running.UntilAsync(wanted);
        await running.KillAsync();
    }

    public static async Task<EndedProgram> RunAsync(this LabCloud cloud, params string[] arguments)
    {
        using var running = cloud.Start(arguments);
        return await running.EndAsync();
    }

    public static RunningProgram Start(this LabCloud cloud, params string[] arguments) => cloud.StartOther(LabCloud.Program, arguments);

    /// <summary>Starts another build of the program.</summary>
    public static RunningProgram StartOther(this LabCloud cloud, string program, params string[] arguments) =>
        new(cloud.StartProcess([program, .. arguments, "--json"]), arguments);

    /// <summary>The secrets of the clusters, read as the program reads them.</summary>
    public static ClusterSecrets OpenSecrets(this LabCloud cloud)
    {
        var keyRing = new DirectoryInfo(cloud.Environment["MASTERPLAN_KEYS"]);
        var protection = DataProtectionProvider.Create(keyRing, options => options.SetApplicationName("masterplan"));
        var file = Path.Combine(cloud.Environment["MASTERPLAN_DATA"], "masterplan.db");
        var databases = new ServiceCollection()
            .AddDbContextFactory<ClusterDatabase>(options => options.UseSqlite($"Data Source={file};Default Timeout=30"))
            .BuildServiceProvider()
            .GetRequiredService<IDbContextFactory<ClusterDatabase>>();
        return new(new SecretStore(databases, protection.CreateProtector("masterplan.secrets")), new(TimeProvider.System));
    }
}
