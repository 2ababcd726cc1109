using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Tests the undocumented behaviour of Exoscale and Flatcar regarding nodes, addresses and buckets. "
    + "The answers go into the report.",
    DisplayName = "Ask about nodes")]
public sealed class AskAboutNodes : SelftestStep
{
    /// <summary>The memory that Linux has left of the 2 GiB of <c>standard.small</c>, roughly.</summary>
    private const int SmallMib = 1_950;

    private const int NeededMib = 768;
    private const string Updates = "https://update.release.flatcar-linux.net/amd64-usr";

    private static readonly Answer ApiIsUnreachable =
        Answer.Settled("No. The API did not answer at that address in five attempts.");

    private protected override string StageOf(ActivityExecutionContext context) => Stages.Questions;

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var scope = await test.OfClusterAsync();
        var bucket = new BucketTrials(scope, test.Record.Bucket);
        (OpenQuestion Question, Func<Task<Answer>> Ask)[] trials =
        [
            (OpenQuestion.Boot, () => BootAsync(scope)),
            (OpenQuestion.ApiAddress, () => ApiAddressAsync(scope)),
            (OpenQuestion.OwnAddress, () => IngressFromAsync(scope, scope.Plan.Workers[0])),
            (OpenQuestion.IngressFromMaster, () => IngressFromAsync(scope, scope.Plan.Masters[0])),
            (OpenQuestion.Groups, new GroupTrial(scope).AskAsync),
            (OpenQuestion.WireGuard, new TunnelTrial(scope).AskAsync),
            (OpenQuestion.Memory, () => MemoryAsync(scope)),
            (OpenQuestion.Extension, () => ExtensionAsync(scope)),
            (OpenQuestion.Bucket, bucket.UploadAsync),
            (OpenQuestion.BucketVersions, bucket.ReadOldVersionAsync),
            (OpenQuestion.BucketLock, bucket.DestroyOldVersionAsync),
            (OpenQuestion.SameVersion, () => SameVersionAsync(scope, test.Record.KeepsCluster)),
        ];
        foreach (var (question, ask) in trials.Where(trial => !test.HasAsked(trial.Question)))
        {
            try
            {
                await test.AnswerAsync(question, await ask());
            }
            catch (Exception fault) when (fault is BucketException or HttpRequestException
                || IsLasting(fault, scope.CancellationToken))
            {
                await test.AnswerAsync(question, Answer.Open(fault.Message));
            }
        }

        // Masterplan itself uses the masters' addresses, so no other stage notices this.
        if (test.Record.Answers[OpenQuestion.ApiAddress.Id] == ApiIsUnreachable)
            throw new SelftestException("The API does not answer at its elastic IP, which kubeconfigs name.");

        return Progress.Done;
    }

    private static async Task<Answer> BootAsync(ClusterScope scope)
    {
        var release = await ReadAsync(scope, "/etc/os-release");
        var name = PinOperatingSystem.ValueOf(release, "PRETTY_NAME");
        return PinOperatingSystem.ValueOf(release, "ID") == "flatcar"
            ? Answer.Settled($"Yes, with the boot mode {scope.Plan.Spec.OperatingSystem.BootMode}: {name}.")
            : Answer.Open($"The nodes run {name}.");
    }

    private static async Task<Answer> ApiAddressAsync(ClusterScope scope)
    {
        var entry = await scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.ElasticIpDescription);
        var port = scope.Plan.Spec.Kubernetes.ApiPort;
        var api = scope.Service<IKubernetesClients>().At(scope.Cluster, entry!.Address!, port);
        for (var attempt = 0; attempt < 5; attempt++)
        {
            if (await api.IsReadyAsync(scope.CancellationToken))
                return Answer.Settled("Yes. The API answers at that address.");
        }

        return ApiIsUnreachable;
    }

    private static async Task<Answer> IngressFromAsync(ClusterScope scope, PlannedNode sender)
    {
        var answer = await TestPage.RequestAsync(scope, sender.Name);
        return Answer.Settled(answer.Succeeded ? "Yes." : $"No: {answer.Error.Trim()}");
    }

    private static async Task<Answer> MemoryAsync(ClusterScope scope)
    {
        var lines = (await ReadAsync(scope, "/proc/meminfo")).Split('\n');
        var used = MibOf("MemTotal:") - MibOf("MemAvailable:");
        var verdict = SmallMib - used >= NeededMib ? "Probably" : "Probably not";
        var figures = $"This cluster's master uses {used} MiB, and a small one has about {SmallMib}.";
        return Answer.Settled($"{verdict}. {figures}");

        long MibOf(string field)
        {
            var line = lines.Single(one => one.StartsWith(field, StringComparison.Ordinal));
            return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]) >> 10;
        }
    }

    private static async Task<Answer> ExtensionAsync(ClusterScope scope)
    {
        var spec = scope.Plan.Spec;
        if (spec.Artifacts.Mirror.Length > 0)
            return Answer.Open("The spec names a mirror, so Flatcar's server was not asked.");

        var url = $"{Updates}/{spec.OperatingSystem.Version}/oem-exoscale.gz";
        var file = await scope.Service<IArtifactSource>().FindAsync(url, scope.CancellationToken);
        return Answer.Settled(file is null ? $"No. '{url}' was not found." : "Yes.");
    }

    /// <summary>The worker is deleted next, so its waiting update does no harm.</summary>
    private static async Task<Answer> SameVersionAsync(ClusterScope scope, bool keepsCluster)
    {
        if (keepsCluster)
            return Answer.Open("It would switch off the updates of a node that is kept.");

        await using var node = await scope.OpenAsync(scope.Plan.Workers[0].Name);
        var token = scope.CancellationToken;
        var release = await node.MustRunAsync(token, "cat", "/etc/os-release");
        if (PinOperatingSystem.ValueOf(release, "ID") != "flatcar")
            return Answer.Open("The nodes do not run Flatcar.");

        var running = PinOperatingSystem.ValueOf(release, "VERSION_ID")!;
        var waiting = await PinOperatingSystem.NextVersionAsync(node, token);
        if (waiting.Length > 0 && waiting != running)
            return Answer.Open($"The node is already installing Flatcar {waiting}.");

        try
        {
            if (waiting.Length == 0)
                await PinOperatingSystem.InstallAsync(node, running, token);
            return Answer.Settled($"Yes. It has staged {running}.");
        }
        catch (NodeException refusal) when (!refusal.IsTransient)
        {
            return Answer.Settled($"No. {refusal.Message}");
        }
    }

    private static async Task<string> ReadAsync(ClusterScope scope, string file)
    {
        await using var master = await scope.OpenAsync(scope.Plan.Masters[0].Name);
        return await master.MustRunAsync(scope.CancellationToken, "cat", file);
    }
}
