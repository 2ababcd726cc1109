using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Masterplan.Runtime.Tests.Triggers;

/// <summary>The test program as a process to kill: with this variable set it works the schedules of a folder until it is.</summary>
internal static class ScheduleWorker
{
    public const string FolderVariable = "RUNTIME_TESTS_SCHEDULE_FOLDER";
    public const int Schedules = 20;

    public static async Task WorkAsync(string folder)
    {
        var services = new ServiceCollection();
        services.AddWorkflowRuntime(TestStore.Options(folder));
        await using var provider = services.BuildServiceProvider();
        using var events = provider.GetRequiredService<IRunEvents>().Subscribe();
        foreach (var hosted in provider.GetServices<IHostedService>())
            await hosted.StartAsync(CancellationToken.None);
        Console.WriteLine("working");
        var seen = new HashSet<string>(StringComparer.Ordinal);
        await foreach (var happened in events.ReadAllAsync())
        {
            if (happened.EventName == "Completed" && seen.Add(happened.DefinitionId) && seen.Count == Schedules)
                Console.WriteLine("all have run");
        }
    }
}
