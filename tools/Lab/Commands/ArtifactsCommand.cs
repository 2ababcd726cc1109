using Masterplan.Activities.Clusters.Specs;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>`./lab artifacts`, which lists, checks and fills a folder of artifacts.</summary>
internal static class ArtifactsCommand
{
    public static async Task<int> RunAsync(string[] arguments) => arguments switch
    {
        ["list", .. var version] => List(SpecArguments.PlanOf(version)),
        ["check", var folder, .. var version] => Check(new(folder), version),
        ["fetch", var folder, .. var version] => await FetchAsync(new(folder), SpecArguments.PlanOf(version)),
        ["pack", var folder] => await PackAsync(new(folder)),
        _ => LabCommand.Say(LabCommand.Usage, 2),
    };

    public static async Task<int> FetchAsync(Artifacts artifacts, ClusterPlan plan)
    {
        using var http = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        await artifacts.FetchAsync(Artifacts.WithAutoscaler(plan), http);
        return 0;
    }

    private static int List(ClusterPlan plan)
    {
        Print([.. Artifacts.Binaries(plan), .. Artifacts.Images(plan)]);
        return 0;
    }

    private static int Check(Artifacts artifacts, string[] versionOrSpec)
    {
        var missing = artifacts.Demanded(SpecArguments.PlanOf(versionOrSpec, artifacts));
        Print(missing);
        return missing.Count == 0 ? 0 : 1;
    }

    private static async Task<int> PackAsync(Artifacts artifacts)
    {
        await artifacts.Packed.FillAsync(Console.Out);
        Console.Write($"'{artifacts.Folder}' has these parts:\n{artifacts.Packed.Parts}");
        return 0;
    }

    private static void Print(IReadOnlyList<string> lines)
    {
        foreach (var line in lines)
            Console.WriteLine(line);
    }
}
