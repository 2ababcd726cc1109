using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Rehearsals.Harness;

/// <summary>Breaks the nodes of the cluster demo, runs the check of repairs at chosen times, and receives its notifications.</summary>
public sealed class RepairDrill(Stage stage) : IDisposable
{
    private const string Kubeconfig = "/etc/kubernetes/kubelet.conf";
    private const string Api = "https://127.0.0.1:";
    private const string Nowhere = "https://127.0.0.2:";
    private readonly Receiver receiver = new(stage);

    public Portal Portal { get; } = new(stage);

    public async Task ListenAsync() =>
        (await stage.PipeAsync(receiver.Url, "notifications", "add", "hook", "--kind", "webhook")).ShouldSucceed();

    public void Pass(int minutes) => stage.Pass(TimeSpan.FromMinutes(minutes));

    public Task<Ended> CheckAsync(int minutesLater = 0)
    {
        Pass(minutesLater);
        return stage.RunAsync("schedules", "run", "repair-check");
    }

    /// <summary>One check that notices a fault, and one when it is overdue.</summary>
    public async Task<Ended> CheckTwiceAsync()
    {
        (await CheckAsync()).ShouldSucceed();
        return await CheckAsync(minutesLater: 6);
    }

    /// <summary>A cancel takes effect after the check that asks for it. The last check begins after the repair's end.</summary>
    public Task CheckUntilNoRepairIsActiveAsync() => stage.UntilAsync(async () =>
    {
        var filter = new InstanceFilter { DefinitionId = WorkflowIds.WorkerRepair, Status = WorkflowStatus.Running };
        long active;
        await using (var records = stage.Records)
            active = (await records.Instances.ListAsync(filter)).TotalCount;
        (await CheckAsync()).ShouldSucceed();
        return active == 0;
    });

    public async Task<string> ExpectAsync(string kind, string subject)
    {
        var notice = JsonNode.Parse((await receiver.NextAsync()).Body)!;
        ($"{notice["kind"]}", $"{notice["subject"]}").ShouldBe((kind, subject), notice.ToJsonString());
        return $"{notice["message"]}";
    }

    /// <summary>The subject of the next problem that names the node. Other notifications are skipped.</summary>
    public async Task<string> ProblemOfAsync(string node)
    {
        while (true)
        {
            var notice = JsonNode.Parse((await receiver.NextAsync()).Body)!;
            var nodes = notice["nodes"]?.AsArray().GetValues<string>() ?? [];
            if ($"{notice["kind"]}" == "problem" && nodes.Contains(node))
                return $"{notice["subject"]}";
        }
    }

    /// <summary>A further check sends nothing, so a test message is the next one.</summary>
    public async Task ExpectNothingMoreAsync()
    {
        (await CheckAsync(minutesLater: 1)).ShouldSucceed();
        (await stage.RunAsync("notifications", "test")).ShouldSucceed();
        await ExpectAsync("event", "Test message");
    }

    public async Task<Guid> InstanceAsync(string node) => (await Portal.InstanceAsync(node)).Id;

    public Task PowerOffAsync(string node) => Portal.PowerOffAsync(node);

    public async Task StopKubeletAsync(string node)
    {
        await using var door = await stage.DoorAsync(node);
        (await door.RunAsync(new("systemctl", "stop", "kubelet.service"))).Succeeded.ShouldBeTrue();
        await UntilAsync(node, "Unknown");
    }

    /// <summary>The machine answers, but no restart or reboot lets its kubelet reach the API.</summary>
    public Task CutPathAsync(string node) => RedirectAsync(node, Api, Nowhere, "Unknown");

    public Task RestorePathAsync(string node) => RedirectAsync(node, Nowhere, Api, "True");

    public async Task UntilAsync(string node, string ready) =>
        (await stage.KubectlAsync("wait", $"node/{node}", $"--for=condition=Ready={ready}", "--timeout=120s")).ShouldSucceed();

    public void Dispose()
    {
        receiver.Dispose();
        Portal.Dispose();
    }

    private async Task RedirectAsync(string node, string from, string to, string ready)
    {
        await using var door = await stage.DoorAsync(node);
        var text = Encoding.UTF8.GetString(await door.ReadAsync(Kubeconfig, 0, 100_000));
        text.Contains(from, StringComparison.Ordinal).ShouldBeTrue();
        await door.UploadAsync([new NodeFile(Kubeconfig, Encoding.UTF8.GetBytes(text.Replace(from, to, StringComparison.Ordinal)), "0600")]);
        (await door.RunAsync(new("systemctl", "restart", "kubelet.service"))).Succeeded.ShouldBeTrue();
        await UntilAsync(node, ready);
    }
}
