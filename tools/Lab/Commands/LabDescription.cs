using System.Text.Json;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>A lab that is up, or on its way: what commands beside it must know.</summary>
/// <param name="Name">The cluster's name.</param>
/// <param name="Process">The process that is the lab.</param>
/// <param name="Network">The name of its network namespace.</param>
internal sealed record LabDescription(string Name, int Process, string Network)
{
    /// <summary>Where descriptions lie; beside each, what its bootstrap printed and how it ended.</summary>
    private const string Folder = "/run/masterplan-lab";

    /// <summary>The file of the SSH key that its nodes let in; empty before there are nodes.</summary>
    public string Key { get; init; } = "";

    /// <summary>The administrators' kubeconfig.</summary>
    public string Kubeconfig { get; init; } = "";

    /// <summary>What the program needs to work on its cloud.</summary>
    public Dictionary<string, string> Environment { get; init; } = [];

    /// <summary>The programs on its nodes that are stand-ins.</summary>
    public IReadOnlyList<string> StandIns { get; init; } = [];

    /// <summary>The folder with the real programs of its nodes; unset with stand-ins.</summary>
    public string? Artifacts { get; init; }

    /// <summary>The version of Kubernetes that it was built with.</summary>
    public string Version { get; init; } = "";

    /// <summary>The cluster's DNS domain.</summary>
    public string Domain { get; init; } = "";

    /// <summary>The keys of the taints that its nodes were built with.</summary>
    public IReadOnlyList<string> Taints { get; init; } = [];

    /// <summary>The nodes' addresses by name.</summary>
    public Dictionary<string, string> Nodes { get; init; } = [];

    /// <summary>That of this process.</summary>
    public static async Task<LabDescription> OfAsync(ClusterPlan plan, LabCloud cloud, Artifacts? artifacts) => new(
        plan.Name, System.Environment.ProcessId, Switch.Name)
    {
        StandIns = artifacts is null ? Linux.StandIns.Names : [],
        Artifacts = artifacts?.Folder,
        Version = plan.Spec.Kubernetes.Version,
        Domain = plan.Spec.Kubernetes.ClusterDomain,
        Taints =
        [
            "node-role.kubernetes.io/control-plane",
            .. plan.AllNodes.SelectMany(node => node.Pool.Taints).Select(taint => NodeTaint.Parse(taint)!.Key).Distinct(),
        ],
        Key = await LabKey.CreateAsync(cloud),
        Kubeconfig = Path.Combine(cloud.Folder, "kubeconfig"),
        Environment = new(cloud.Environment),
    };

    public static IReadOnlyList<LabDescription> All() => [.. Read().Where(lab => Leftovers.IsAlive(lab.Process))];

    public static LabDescription? Find(string name) => All().FirstOrDefault(lab => lab.Name == name);

    /// <summary>Takes a name for this process; false when another lab has it.</summary>
    public static async Task<bool> TryClaimAsync(string name)
    {
        Directory.CreateDirectory(Folder, (UnixFileMode)Convert.ToInt32("700", 8));
        await using var fileLock = await FileLock.TakeAsync($"{Folder}/lock");
        if (Find(name) is not null)
            return false;
        new LabDescription(name, System.Environment.ProcessId, Switch.Name).Write();
        return true;
    }

    /// <summary>Removes what labs left that were killed.</summary>
    public static void RemoveAbandoned()
    {
        foreach (var lab in Read().Where(lab => !Leftovers.IsAlive(lab.Process)).ToList())
            lab.Remove();
    }

    /// <summary>The command line that runs a command on a node as root, from inside the lab's network.</summary>
    public string[] Ssh(string node, string[] command, int attempts = 1) =>
    [
        "ssh", "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "LogLevel=ERROR", "-i", Key,
        "-o", $"ConnectionAttempts={attempts}", $"core@{Nodes[node]}",
        "sudo", "-n", "--", .. command.Select(Activities.Nodes.Ssh.Shell.Quote),
    ];

    /// <summary>It holds the credentials of the simulated cloud, so only root may read it.</summary>
    public void Write()
    {
        var file = $"{Folder}/{Name}.json";
        File.WriteAllText(file + ".new", JsonSerializer.Serialize(this));
        File.Move(file + ".new", file, overwrite: true);
    }

    public void Remove()
    {
        foreach (var file in Directory.GetFiles(Folder, $"{Name}.*"))
            File.Delete(file);
    }

    /// <summary>Where the exit code of a lab's bootstrap is found once that has ended.</summary>
    public static string DoneOf(string name, int process) => $"{Folder}/{name}.{process}.done";

    /// <summary>Tells how the bootstrap ended to who waits for it.</summary>
    public void WriteDone(int code)
    {
        File.WriteAllText(DoneOf(Name, Process) + ".new", $"{code}");
        File.Move(DoneOf(Name, Process) + ".new", DoneOf(Name, Process));
    }

    private static IEnumerable<LabDescription> Read() =>
        Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.json").Select(Read).OfType<LabDescription>() : [];

    private static LabDescription? Read(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<LabDescription>(File.ReadAllText(file));
        }
        catch (FileNotFoundException)
        {
            // The lab ended at the same moment.
            return null;
        }
    }
}
