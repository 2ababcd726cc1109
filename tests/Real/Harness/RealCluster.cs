using System.Text.Json;
using Masterplan.Lab.Linux;
using Masterplan.Lab.Tests;
using Masterplan.Real.Watching;
using Masterplan.Tests.Support;

namespace Masterplan.Real.Harness;

/// <summary>A cluster of real Kubernetes with a user's page, under the eyes of a witness. The tests of a class share it.</summary>
public sealed class RealCluster : IAsyncLifetime
{
    private const long MostMemory = 6_000_000_000;

    private RealLab? _lab;
    private Witness? _witness;
    private Addresses? _addresses;
    private Task? _building;

    internal RealLab Lab => _lab!;

    internal Witness Witness => _witness!;

    internal string IngressAddress => _addresses!.Ingress;

    private string Kubeconfig => Path.Combine(Lab.Cloud.Folder, "kubeconfig");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <summary>The first test of a class builds the cluster, so that a failure belongs to a test and leaves evidence.</summary>
    public Task BuildOnceAsync(int workers = 2, bool isNewVersion = false) =>
        _building ??= BuildAsync(workers, isNewVersion, () => Lab.RunAsync("bootstrap", RealLab.Cluster, "--spec", Lab.Spec));

    /// <summary>Publishes these templates, and builds the cluster with the first.</summary>
    public Task BuildWithTemplatesAsync(int workers, params string[] templates) => _building ??= BuildAsync(workers, isNewVersion: false, async () =>
    {
        var folder = Directory.CreateDirectory(Path.Combine(Lab.Cloud.Folder, "runbooks")).FullName;
        foreach (var template in templates)
            File.Copy(Repository.PathOf("runbooks", $"{template}.json"), Path.Combine(folder, $"{template}.json"));
        await Lab.RunAsync("workflows", "apply", folder);
        return await Lab.RunAsync("run", templates[0], RealLab.Cluster, "--input", $"Spec={File.ReadAllText(Lab.Spec)}");
    });

    public Task<string> KubectlAsync(params string[] arguments) =>
        Tool.RunAsync("kubectl", [$"--kubeconfig={Kubeconfig}", $"--cache-dir={Kubeconfig}.cache", .. arguments]);

    /// <summary>Runs a shell script whose kubectl reaches the cluster.</summary>
    public Task<string> RunScriptAsync(string script) =>
        Tool.RunAsync("env", $"KUBECONFIG={Kubeconfig}", $"KUBECACHEDIR={Kubeconfig}.cache", "sh", "-ec", script);

    /// <summary>Before Kubernetes 1.35, a kubelet that restarts reports its pods as unready for a second (KEP-4781).</summary>
    public async Task RunPageOnTwoWorkersAsync()
    {
        var taken = await KubectlAsync(
            "get", "pods", "--selector=app=hello", "--field-selector=status.phase=Running", "-o", "jsonpath={.items[0].spec.nodeName}");
        await KubectlAsync("cordon", taken);
        await ScalePageAsync(2);
        await KubectlAsync("uncordon", taken);
    }

    public Task<string> ScalePageAsync(int pods) =>
        RunScriptAsync($"kubectl scale deployment hello --replicas={pods}; kubectl rollout status deployment hello --timeout=5m");

    /// <summary>Gives kubectl and the witness a kubeconfig with the current keys.</summary>
    public async Task RenewKubeconfigAsync() => Witness.Client = new(_addresses!, await WriteKubeconfigAsync());

    /// <summary>The JSON of a command's dry run.</summary>
    public async Task<JsonElement> PlanAsync(params string[] command) => (await Lab.RunAsync([.. command, "--dry-run"])).Summary;

    /// <summary>Fails if the witness has lost a write, or a request outside the gaps and etcd's handovers, since the last call.</summary>
    public async Task ShouldHaveServedAsync(params Gap[] gaps)
    {
        var requests = await Witness.TakeRequestsAsync();
        var memory = Lab.Cloud.Nodes.Sum(node => node.Memory()) + Environment.WorkingSet;
        Report(requests, memory);

        var failed = Verdict.Unannounced(requests, gaps);
        if (failed.Count > 0)
            failed = Verdict.Unannounced(failed, await Handovers.ReadAsync(Lab.Cloud.Nodes));
        failed.Count.ShouldBe(0, $"Requests failed that no plan had announced. The first:\n{string.Join('\n', failed.Take(20))}");
        (await Witness.LostWritesAsync()).ShouldBeEmpty("Acknowledged writes are lost.");
        memory.ShouldBeLessThan(MostMemory);
    }

    /// <summary>Fails unless the cluster has these nodes, each Ready, schedulable and with this kubelet.</summary>
    public async Task ShouldHaveNodesAsync(int workers, string version)
    {
        var expected = Names("master", 3).Concat(Names("worker", workers)).Select(name => $"{name} Ready {version}");
        var rows = (await KubectlAsync("get", "nodes", "--no-headers")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var found = rows.Select(row => row.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Select(row => $"{row[0]} {row[1]} {row[^1]}");
        found.ShouldBe(expected);

        static IEnumerable<string> Names(string role, int count) => Enumerable.Range(1, count).Select(n => $"{RealLab.Cluster}-{role}-{n}");
    }

    /// <summary>Each test calls it at its end.</summary>
    public Task SaveEvidenceAsync()
    {
        var context = TestContext.Current;
        return _lab?.SaveEvidenceAsync(context.TestMethod!.MethodName, context.TestState?.Result != TestResult.Passed)
            ?? Task.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        if (_witness is not null)
            await _witness.DisposeAsync();
        if (_lab is not null)
            await _lab.DisposeAsync();
    }

    private async Task BuildAsync(int workers, bool isNewVersion, Func<Task<EndedProgram>> build)
    {
        _lab = await RealLab.StartAsync(workers, isNewVersion);
        (await build()).Changes.ShouldBePositive();

        var kubeconfig = await WriteKubeconfigAsync();
        await KubectlAsync(
            "create", "--validate=false", "-f", Repository.PathOf("docs/hello.yaml"), "-f", Repository.PathOf("tests/Real/witness.yaml"));
        _addresses = await ReadAddressesAsync();
        _witness = new(Lab.Cloud, new(_addresses, kubeconfig), Lab.Timeline);

        // While the page starts, one node may know it before another.
        await Witness.TakeRequestsAsync();
    }

    private async Task<string> WriteKubeconfigAsync()
    {
        var kubeconfig = await Lab.PrintAsync("kubeconfig", RealLab.Cluster);
        await File.WriteAllTextAsync(Kubeconfig, kubeconfig);
        return kubeconfig;
    }

    private async Task<Addresses> ReadAddressesAsync()
    {
        using var api = Lab.Cloud.OpenApi();
        var elasticIps = (await api.ElasticIps.ListAsync()).ToDictionary(ip => (int)ip.Healthcheck!.Port, ip => ip.Ip!);
        const string Pairs = "jsonpath={range .items[*]}{.metadata.name}={.spec.clusterIP} {end}";
        var listed = await KubectlAsync("get", "services", "-A", "-o", Pairs);
        var services = listed.Trim().Split(' ').Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        return new(elasticIps[80], elasticIps[6443], services["kubernetes"], services["hello"], services["kube-dns"]);
    }

    private void Report(IReadOnlyList<Request> requests, long memory)
    {
        var routes = requests.GroupBy(request => request.Route).OrderBy(route => route.Key)
            .Select(route => $"{route.Key} {route.Count(request => request.Error is not null)} of {route.Count()}");
        var text = $"Failed requests: {string.Join(", ", routes)}. Writes: {Witness.Writes.Count}. Memory: {memory / 1_000_000} MB.";
        Lab.Timeline.Note(text);
        TestContext.Current.TestOutputHelper?.WriteLine(text);
    }
}
