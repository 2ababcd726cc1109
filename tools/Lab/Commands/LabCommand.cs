using System.Globalization;
using System.Runtime.InteropServices;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Lab.Faults;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>The commands of `./lab`, which keeps clusters of real Linux nodes running.</summary>
internal static class LabCommand
{
    public const string Usage = """
        ./lab bootstrap NAME [MASTERS WORKERS | SPEC]
                                                 builds the cluster NAME on fresh Linux nodes, and leaves it up; downloads Kubernetes first
            … --artifacts FOLDER                 takes it from a folder instead
            … --stand-ins                        takes stand-ins for it
        ./lab artifacts list [VERSION]           what belongs into the folder: binaries and container images
        ./lab artifacts check FOLDER [VERSION]   what the folder lacks
        ./lab artifacts fetch FOLDER [VERSION]   downloads that
                                                 all three also take a SPEC in place of VERSION
        ./lab artifacts pack FOLDER              fills a new folder from Debian's and conda-forge's packages instead
        ./lab run NAME ARGUMENTS…                masterplan on that cluster's cloud
        ./lab kubectl NAME ARGUMENTS…            kubectl through its elastic IP
        ./lab curl NAME ARGUMENTS…               curl in its network, for the pages that the cluster serves
        ./lab conformance NAME                   runs Kubernetes' conformance tests from the lab's artifacts folder, and prints the counts
            … --parallel N                       runs N tests at once instead of 8
            … --focus REGEX, --skip REGEX        runs only the tests whose names match, or leaves them out
            … -- ARGUMENTS…                      passes more arguments to e2e.test
        ./lab faults NAME [FAULT…]               breaks its parts one by one, and checks the causes and remedies in its status
            … --no-remedies                      judges the remedies, but runs none
        ./lab faults NAME --readings N           breaks nothing, reads its status N times, and counts false alarms
        ./lab ssh NODE COMMAND…                  a command on one of its nodes, as root over SSH
        ./lab list                               the labs that are up
        ./lab down [NAME]                        ends a lab, or all
        ./lab image                              builds the disk that nodes start from, which the first bootstrap does otherwise
        """;

    /// <summary>The results of conformance tests outlive their lab here.</summary>
    private const string Results = "/var/log/masterplan-lab/conformance";

    private const string FaultLogs = "/var/log/masterplan-lab/faults";

    /// <summary>What was downloaded stays here for the next lab.</summary>
    private static readonly Artifacts Downloaded = new("/var/cache/masterplan-lab/artifacts");

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (LabHost.WhyNot is { } why)
            return Say(why, 1);
        if (!Switch.IsInside)
        {
            await Leftovers.SweepAsync();
            LabDescription.RemoveAbandoned();
        }

        try
        {
            return arguments switch
            {
                ["up", var name, .. var size, "--artifacts", var folder] => await UpAsync(name, size, new(folder)),
                ["up", var name, .. var size, "--stand-ins"] => await UpAsync(name, size, null),
                ["up", var name, .. var size] => await UpAsync(name, size, Downloaded),
                ["artifacts", .. var rest] => await ArtifactsCommand.RunAsync(rest),
                ["list"] => List(),
                ["run", var name, .. var rest] => RunProgram(name, rest),
                ["kubectl", var name, .. var rest] => await KubectlAsync(name, rest),
                ["curl", var name, .. var rest] => Inside(name, ["curl", "--noproxy", "*", .. rest]),
                ["conformance", var name, .. var options] => await ConformanceAsync(name, ConformanceOptions.Parse(options)),
                ["faults", var name, .. var options] => await FaultsAsync(name, options),
                ["portal", var name, var mistake] => await PortalAsync(name, mistake),
                ["ssh", var node, .. var command] when command.Length > 0 => Ssh(node, command),
                ["down", .. var names] => await DownAsync(names),
                ["image"] => await BuildImageAsync(),
                _ => Say(Usage, 2),
            };
        }
        catch (Exception e) when (e is MasterplanException or LabException or YamlDotNet.Core.YamlException)
        {
            return Say(e.Message, 1);
        }
    }

    /// <summary>Runs in a process of its own, which is the lab: its API, its mirror, its nodes.</summary>
    private static async Task<int> UpAsync(string name, string[] size, Artifacts? artifacts)
    {
        if (SpecArguments.TextOf(size, artifacts) is not { } text)
            return Say(Usage, 2);
        var plan = new ClusterPlan(LabSpec.Read(text, name));
        if (artifacts == Downloaded)
            await ArtifactsCommand.FetchAsync(artifacts, plan);
        if (!Switch.IsInside)
        {
            if (artifacts is not null)
                await LabHost.PrepareAsync();
            if (!await LabDescription.TryClaimAsync(name))
                return Say($"A lab '{name}' is up; `./lab down {name}` ends it.", 1);
            Switch.Enter(["up", name, .. size, .. artifacts is null ? (string[])["--stand-ins"] : ["--artifacts", artifacts.Folder]]);
        }

        using var end = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            end.Cancel();
        });
        await using (var cloud = await LabCloud.StartAsync(plan, artifacts))
        {
            var description = await LabDescription.OfAsync(plan, cloud, artifacts);
            description.Write();
            var listing = ListNodesAsync(cloud, description, end.Token);
            await using var bastion = plan.Spec.Access.Bastion.IsUsed() ? await cloud.StartBastionAsync(plan.Name) : null;
            var access = plan.Spec.Access with { Bastion = bastion?.Spec ?? new() };
            var code = await BootstrapAsync(cloud, new(plan.Spec with { Access = access }), end.Token);
            if (!end.IsCancellationRequested)
                Console.WriteLine(code == 0
                    ? $"Lab '{name}' is up: ./lab kubectl {name} get nodes; ./lab ssh {name}-master-1 hostname; ./lab down {name}"
                    : $"Lab '{name}' is up, its bootstrap ended with code {code}; ./lab run {name} bootstrap {name} continues it");
            description.WriteDone(code);
            await listing;
            description.Remove();
        }

        await Switch.RemoveAsync();
        return 0;
    }

    private static async Task<int> BootstrapAsync(LabCloud cloud, ClusterPlan plan, CancellationToken end)
    {
        using var process = cloud.StartProcess(
            [LabCloud.Program, "bootstrap", plan.Name, "--spec", await cloud.SpecAsync(plan.Spec)], pipes: false);
        await using var kill = end.Register(process.Kill);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode;
    }

    /// <summary>Keeps the description's list of nodes, which come and go as long as the lab is up.</summary>
    private static async Task ListNodesAsync(LabCloud cloud, LabDescription description, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            (description with { Nodes = cloud.Nodes.ToDictionary(node => node.Machine.Name, node => node.Machine.Address) }).Write();
            await Task.WhenAny(Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, end));
        }
    }

    /// <summary>Runs kubectl as an administrator, as soon as the cluster has certificates.</summary>
    private static async Task<int> KubectlAsync(string name, string[] arguments)
    {
        if (LabDescription.Find(name) is { } lab)
            await WriteKubeconfigAsync(lab);
        return Inside(name, ["kubectl", $"--kubeconfig={LabDescription.Find(name)?.Kubeconfig}", .. arguments]);
    }

    private static async Task WriteKubeconfigAsync(LabDescription lab)
    {
        if (File.Exists(lab.Kubeconfig))
            return;
        var text = await Tool.OutputAsync(
            "nsenter", lab.Environment, $"--net=/run/netns/{lab.Network}", LabCloud.Program, "kubeconfig", lab.Name, "--days", "365");
        await File.WriteAllTextAsync(lab.Kubeconfig, text);
    }

    private static async Task<int> ConformanceAsync(string name, ConformanceOptions options)
    {
        var conformance = Conformance.Of(name, LabDescription.Find(name), options, Console.Out);
        await WriteKubeconfigAsync(conformance.Lab);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        var folder = string.Create(CultureInfo.InvariantCulture, $"{Results}/{name}-{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}");
        return await conformance.RunAsync(folder, ["nsenter", $"--net=/run/netns/{conformance.Lab.Network}"]);

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = conformance.InterruptAsync().GetAwaiter().GetResult();
            if (signal.Cancel)
                Console.Error.WriteLine("Stopping the tests. Press Ctrl-C again to skip their clean-up.");
        }
    }

    private static async Task<int> FaultsAsync(string name, string[] options)
    {
        const string NoRemedies = "--no-remedies";
        var readings = 0;
        if (options.Contains("--readings") && !(options is [_, var number] && int.TryParse(number, out readings) && readings > 0))
            return Say("--readings takes a positive number, and no faults.", 2);
        var faults = readings > 0 ? [] : FaultRun.Select([.. options.Where(word => word != NoRemedies)]);
        if (LabDescription.Find(name) is not { Nodes.Count: > 0 } lab)
            return Say($"No lab '{name}' is up; `./lab bootstrap {name}` builds it.", 1);
        await WriteKubeconfigAsync(lab);
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        Directory.CreateDirectory(FaultLogs);
        await using var log = new StreamWriter($"{FaultLogs}/{name}.log", append: true) { AutoFlush = true };
        Console.WriteLine($"Readings and remedies are logged in {FaultLogs}/{name}.log");
        try
        {
            var run = new FaultRun(lab, Console.Out, log, stop.Token) { FollowsRemedies = !options.Contains(NoRemedies) };
            return await (readings > 0 ? run.CountFalseAlarmsAsync(readings) : run.RunAsync(faults));
        }
        catch (OperationCanceledException)
        {
            return 130;
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = !stop.IsCancellationRequested;
            if (signal.Cancel)
                Console.Error.WriteLine("Stopping. Press Ctrl-C again to leave the current fault in place.");
            stop.Cancel();
        }
    }

    /// <summary>Only the scripts of faults call it. Elsewhere, the address of the lab's cloud leads nowhere.</summary>
    private static async Task<int> PortalAsync(string name, string mistake) =>
        LabDescription.Find(name) is { } lab && Environment.GetEnvironmentVariable("KUBECONFIG") == lab.Kubeconfig
            ? await Portal.RunAsync(name, lab.Environment, mistake)
            : Say(Usage, 2);

    private static async Task<int> BuildImageAsync()
    {
        await BaseImage.GetAsync();
        return 0;
    }

    private static int List()
    {
        foreach (var lab in LabDescription.All())
        {
            var nodes = lab.Nodes.Count == 0
                ? "no nodes yet"
                : string.Join(", ", lab.Nodes.OrderBy(node => node.Key).Select(node => $"{node.Key} {node.Value}"));
            var standIns = lab.StandIns.Count == 0 ? "" : "; stand-ins: " + string.Join(", ", lab.StandIns);
            Console.WriteLine($"{lab.Name}: process {lab.Process}, {nodes}{standIns}");
        }

        return 0;
    }

    private static int Ssh(string node, string[] command)
    {
        var found = LabDescription.All().Where(lab => lab.Nodes.ContainsKey(node)).ToList();
        if (found is not [var lab])
            return Say(found.Count == 0 ? $"No lab that is up has a node '{node}'." : $"Several labs have a node '{node}'.", 1);
        return Inside(lab.Name, lab.Ssh(node, command));
    }

    /// <summary>After a change of keys or masters, kubectl needs a new kubeconfig.</summary>
    private static int RunProgram(string name, string[] arguments)
    {
        var file = Array.IndexOf(arguments, "--spec") + 1;
        if (file > 0 && file < arguments.Length && LabDescription.Find(name) is { } target)
            arguments[file] = LabSpec.Adapt(target, arguments[file]);

        // Without a spec, a self-test would look for its programs on the internet.
        if (arguments is ["selftest", ..] && file == 0 && LabDescription.Find(name) is { } tested)
            arguments = [.. arguments, "--spec", Path.Combine(Path.GetDirectoryName(tested.Kubeconfig)!, "spec.yaml")];

        var code = Inside(name, ["env", $"MASTERPLAN_CALLED_AS=./lab\trun\t{name}", LabCloud.Program, .. arguments]);
        var mayOutdate =
            arguments is ["rotate" or "runs" or "apply" or "bootstrap" or "recover" or "master-replace", ..];
        if (mayOutdate && LabDescription.Find(name) is { } lab)
            File.Delete(lab.Kubeconfig);
        return code;
    }

    /// <summary>Runs a program in the network of a lab.</summary>
    private static int Inside(string name, string[] argv)
    {
        if (LabDescription.Find(name) is not { } lab)
            return Say($"No lab '{name}' is up; `./lab bootstrap {name}` builds it.", 1);
        using var process = Tool.Start("nsenter", [$"--net=/run/netns/{lab.Network}", .. argv], lab.Environment, pipes: false);
        process.WaitForExit();
        return process.ExitCode;
    }

    private static async Task<int> DownAsync(string[] names)
    {
        var labs = LabDescription.All();
        if (names.FirstOrDefault(name => !labs.Any(lab => lab.Name == name)) is { } unknown)
            return Say($"No lab '{unknown}' is up.", 1);
        foreach (var lab in labs.Where(lab => names.Length == 0 || names.Contains(lab.Name)))
        {
            await EndAsync(lab.Process.ToString(CultureInfo.InvariantCulture));
            Console.WriteLine($"Lab '{lab.Name}' is down.");
        }

        await Leftovers.SweepAsync();
        return 0;
    }

    /// <summary>Asks a lab to end, and kills it when it does not: the rest is cleared away as after any kill.</summary>
    private static async Task EndAsync(string process)
    {
        await Tool.TryAsync("kill", "-TERM", process);
        await Tool.TryAsync("timeout", "60", "tail", $"--pid={process}", "--follow", "/dev/null");
        await Tool.TryAsync("kill", "-KILL", process);
    }

    public static int Say(string text, int code)
    {
        Console.Error.WriteLine(text);
        return code;
    }
}
