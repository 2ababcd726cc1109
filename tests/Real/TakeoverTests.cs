using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Lab;
using Masterplan.Lab.Linux;
using Masterplan.Real.Harness;
using Masterplan.Rehearsal.Virtual;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace Masterplan.Real;

/// <summary>Follows docs/exoscale.md with its smallest preset, and then loses the host.</summary>
[Trait("Length", "long")]
public sealed class TakeoverTests : IAsyncLifetime
{
    private const string Name = RealLab.Cluster;

    private RealLab _lab = null!;
    private WebApplication _bucket = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await RealLab.StartAsync(workers: 1);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _bucket = builder.Build();
        _bucket.Run(new MemoryBucket().HandleAsync);
        await _bucket.StartAsync();
    }

    [RealFact]
    public async Task A_new_host_adds_a_worker_with_only_what_the_first_run_said_to_keep()
    {
        await RunAsync($"masterplan init {Name} --operator-cidr {Switch.Address}");
        await AdaptToLabAsync($"{_lab.Cloud.Folder}/{Name}.yaml");
        var advice = await RunAsync($"masterplan apply {Name} --spec {Name}.yaml");
        var commands = Regex.Matches(advice, "`(?<command>[^`]+)`").Select(match => match.Groups["command"].Value).ToList();
        await RunAsync($"{commands.First(command => command.EndsWith("key-ring code", StringComparison.Ordinal))} >code.txt");

        Directory.Delete(_lab.Cloud.Environment["MASTERPLAN_DATA"], recursive: true);
        Directory.Delete(_lab.Cloud.Environment["MASTERPLAN_KEYS"], recursive: true);

        await RunAsync($"{commands.First(command => command.EndsWith("key-ring restore", StringComparison.Ordinal))} <code.txt");
        await RunAsync(commands.First(command => command.Contains("--fetch", StringComparison.Ordinal)));
        await RunAsync($"masterplan worker-add {Name} --workers 2");

        var nodes = await RunAsync($"masterplan kubeconfig {Name} >config; kubectl --kubeconfig=config --cache-dir=cache get nodes");
        Regex.Count(nodes, " Ready ").ShouldBe(3, nodes);
    }

    public async ValueTask DisposeAsync()
    {
        await _lab.SaveEvidenceAsync(nameof(TakeoverTests), TestContext.Current.TestState?.Result != TestResult.Passed);
        await _bucket.DisposeAsync();
        await _lab.DisposeAsync();
    }

    /// <summary>The lab has its own mirror and version of Kubernetes, and lacks the images of two add-ons.</summary>
    private async Task AdaptToLabAsync(string file)
    {
        var ofLab = JsonNode.Parse(await File.ReadAllTextAsync(_lab.Spec))!;
        var spec = await File.ReadAllTextAsync(file);
        spec = Regex.Replace(spec, @"version: v\S+", $"version: {_lab.OldVersion}");
        spec = Regex.Replace(spec, @"https://sos-\S+", _bucket.Urls.Single());
        spec = spec.Replace("addOns:\n", "addOns:\n  metricsServer: false\n  networkPolicies: false\n", StringComparison.Ordinal);
        string[] sections = ["artifacts", "operatingSystem"];
        await File.WriteAllLinesAsync(file, [spec, .. sections.Select(section => $"{section}: {ofLab[section]!.ToJsonString()}")]);
    }

    /// <summary>Runs a line of the shell that must succeed, and returns all that it has printed.</summary>
    private async Task<string> RunAsync(string line)
    {
        _lab.Timeline.Note(line);
        using var shell = _lab.Cloud.StartProcess(
        [
            "env", "--chdir", _lab.Cloud.Folder, $"PATH={Path.GetDirectoryName(LabCloud.Program)}:/usr/bin:/usr/local/bin",
            "MASTERPLAN_BUCKET_KEY=tester", "MASTERPLAN_BUCKET_SECRET=for-tests-only", "sh", "-ec", line,
        ]);
        var (code, output, errors) = await Tool.EndAsync(shell);
        _lab.Timeline.Note(output + errors);
        code.ShouldBe(0, output + errors);
        return output + errors;
    }
}
