using Masterplan.Activities.Clusters.Specs;
using Masterplan.Lab;
using Masterplan.Lab.Commands;
using Masterplan.Lab.Linux;
using Masterplan.Lab.Tests;

namespace Masterplan.Real.Harness;

/// <summary>A lab with the real programs of the folder MASTERPLAN_ARTIFACTS, and Masterplan's commands on it.</summary>
internal sealed class RealLab(LabCloud cloud, string spec, IReadOnlyList<string> versions) : IAsyncDisposable
{
    public const string Cluster = "real";

    private const string ArtifactsSetting = "MASTERPLAN_ARTIFACTS";

    private readonly RefusingProxy _proxy = new();

    public LabCloud Cloud => cloud;

    /// <summary>The file with the cluster's spec.</summary>
    public string Spec => spec;

    /// <summary>The lower of two patch versions of Kubernetes.</summary>
    public string OldVersion => versions[0];

    public string NewVersion => versions[1];

    public Timeline Timeline { get; } = new();

    public static async Task<RealLab> StartAsync(int workers, bool isNewVersion = false)
    {
        if (LabHost.WhyNot is { } reason)
            throw new LabException(reason);

        var artifacts = new Artifacts(Environment.GetEnvironmentVariable(ArtifactsSetting) is { Length: > 0 } folder
            ? folder
            : throw new LabException($"{ArtifactsSetting} names no folder of artifacts. `./test --real` packs one."));
        var versions = PatchesIn(artifacts);
        var text = PackedFolder.SpecAt(versions[isNewVersion ? 1 : 0]) + $"masters: {{count: 3}}\nworkers: {{count: {workers}}}";
        var plan = new ClusterPlan(LabSpec.Read(text, Cluster));

        await LabHost.PrepareAsync();
        var cloud = await LabCloud.StartAsync(plan, artifacts);
        return new(cloud, await cloud.SpecAsync(plan.Spec), versions);
    }

    public RunningProgram Start(params string[] arguments)
    {
        Timeline.Note($"masterplan {string.Join(' ', arguments)}");
        string[] behindProxy = ["env", $"HTTPS_PROXY={_proxy.Address}", $"https_proxy={_proxy.Address}", LabCloud.Program];
        return new(cloud.StartProcess([.. behindProxy, .. arguments, "--json"]), arguments) { OnLine = Timeline.AddLine };
    }

    /// <summary>Runs a command that must succeed.</summary>
    public async Task<EndedProgram> RunAsync(params string[] arguments)
    {
        using var running = Start(arguments);
        return (await running.EndAsync()).ShouldExitWith(0);
    }

    /// <summary>Runs a command without --json, and returns what it has printed.</summary>
    public async Task<string> PrintAsync(params string[] arguments)
    {
        Timeline.Note($"masterplan {string.Join(' ', arguments)}");
        using var process = cloud.StartProcess([LabCloud.Program, .. arguments]);
        var (code, output, error) = await Tool.EndAsync(process);
        code.ShouldBe(0, output + error);
        return output;
    }

    /// <summary>Keeps the timeline. After a failure, it also keeps each node's journal and the logs of its pods.</summary>
    public async Task SaveEvidenceAsync(string test, bool hasFailed)
    {
        var results = Environment.GetEnvironmentVariable("REAL_RESULTS") ?? Path.Combine(AppContext.BaseDirectory, "results");
        var folder = Path.GetFullPath(Path.Combine(results, test));
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);

        Directory.CreateDirectory(folder);
        await Timeline.SaveAsync($"{folder}/timeline.txt");
        if (!hasFailed)
            return;

        foreach (var node in cloud.Nodes)
        {
            var logs = Directory.CreateDirectory($"{folder}/{node.Machine.Name}").FullName;
            var journal = await Tool.TryAsync("journalctl", $"--directory={node.Root}/var/log/journal", "--output=short-precise", "--utc");
            await File.WriteAllTextAsync($"{logs}/journal.txt", journal.Output + journal.Error);
            await Tool.TryAsync("cp", "-r", $"{node.Root}/var/log/pods", logs);
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"The timeline and the nodes' logs are in {folder}");
    }

    public ValueTask DisposeAsync()
    {
        _proxy.Dispose();
        return cloud.DisposeAsync();
    }

    /// <summary>The two highest patches of the highest minor version that has two.</summary>
    private static List<string> PatchesIn(Artifacts artifacts)
    {
        var releases = new DirectoryInfo(artifacts.PathOf("https://dl.k8s.io"));
        var patches = (releases.Exists ? releases.GetDirectories("v1.*") : [])
            .Select(release => KubernetesVersion.Parse(release.Name))
            .OrderBy(version => (version.Minor, version.Patch))
            .GroupBy(version => version.Minor)
            .LastOrDefault(minor => minor.Count() >= 2);
        return patches?.TakeLast(2).Select(version => $"{version}").ToList()
            ?? throw new LabException($"'{artifacts.Folder}' must have two patch versions of one minor version of Kubernetes.");
    }
}
