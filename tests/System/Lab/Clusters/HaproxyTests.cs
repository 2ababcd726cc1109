using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Clusters;

[Collection(typeof(BuiltClusterCollection))]
[Trait("Length", "long")]
public sealed class HaproxyTests(BuiltCluster lab)
{
    private const string Worker = "lab-worker-1";
    private const string Manifest = "/etc/kubernetes/manifests/haproxy.yaml";

    [LabFact]
    public async Task Reload_brings_a_new_process_and_refuses_no_connection()
    {
        await lab.Node(Worker).RunAsync("sh", "-c", "echo '# edited' >>/etc/haproxy/haproxy.cfg");

        await ShouldChangeWithoutGapAsync();
    }

    [LabFact]
    public async Task Restart_brings_a_new_process_and_refuses_no_connection()
    {
        var first = await ProcessAsync();
        await lab.Node(Worker).RunAsync("sed", "-i", "s/uid: \"/&0/", Manifest);
        // While the old pod stops, a process from before a reload may answer.
        await LabCluster.UntilAsync(
            "the edited pod serves",
            async () => await ProcessAsync() is { } now && now != first && await AcceptsAsync());

        await ShouldChangeWithoutGapAsync();
    }

    private async Task ShouldChangeWithoutGapAsync()
    {
        var before = (await ProcessAsync()).ShouldNotBeNull();
        var outage = new Outage("port 80", AcceptsAsync);
        await using (outage)
            (await lab.BootstrapAsync()).ShouldExitWith(0);

        outage.Length.ShouldBe(TimeSpan.Zero, $"{outage}");
        (await ProcessAsync()).ShouldNotBeNull().ShouldNotBe(before);
    }

    private async Task<bool> AcceptsAsync()
    {
        const int CannotConnect = 7;
        var url = $"http://{lab.AddressOf(Worker)}/";
        var answer = await Tool.TryAsync("curl", "--silent", "--noproxy", "*", "--max-time", "5", url);
        return answer.Code != CannotConnect;
    }

    /// <summary>The line with the id of the process that serves. Null while there is none.</summary>
    private async Task<string?> ProcessAsync()
    {
        const string Question = "echo '@1 show info' | socat -t 5 - UNIX-CONNECT:/run/haproxy/master.sock";
        var answer = await lab.Node(Worker).TryAsync("sh", "-c", Question);
        return answer.Output.Split('\n').FirstOrDefault(line => line.StartsWith("Pid:", StringComparison.Ordinal));
    }
}
