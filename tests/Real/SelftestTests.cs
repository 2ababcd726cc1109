using System.Text.Json.Nodes;
using Masterplan.Real.Harness;

namespace Masterplan.Real;

/// <summary>The self-test builds a cluster of its own, and tests its page itself.</summary>
[Trait("Length", "long")]
public sealed class SelftestTests
{
    [RealFact]
    public async Task Each_stage_passes_but_that_of_volumes_and_no_machine_is_left()
    {
        await using var lab = await RealLab.StartAsync(workers: 1);
        var report = Path.Combine(lab.Cloud.Folder, "report.json");
        var hasFailed = true;
        try
        {
            await lab.RunAsync("selftest", "--spec", lab.Spec, "--report", report, "--yes");

            var stages = JsonNode.Parse(File.ReadAllText(report))!["stages"]!.AsArray();
            stages.Where(stage => $"{stage!["status"]}" != "passed").Select(stage => $"{stage!["stage"]}").ShouldBe(["volume"]);
            lab.Cloud.Nodes.ShouldBeEmpty();
            hasFailed = false;
        }
        finally
        {
            await lab.SaveEvidenceAsync(nameof(SelftestTests), hasFailed);
        }
    }
}
