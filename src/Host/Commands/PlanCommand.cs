using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class PlanCommand
{
    private static readonly Option<string> To =
        CommonOptions.Of<string>("--to", "VERSION", "The Kubernetes version of a coming upgrade, as v1.37.1.");

    private static readonly Option<bool> ExitCode = CommonOptions.Of<bool>("--exit-code", null,
        "Exit with 17 if anything differs from the spec, and with 18 if the plan is incomplete.");

    public static Command Create() =>
        CommonOptions.Create("plan", "Show what an apply would create, change, restart, revert and delete. Changes nothing.",
                CommonOptions.Cluster, SpecCommand.File, SpecCommand.AdoptDefaults, SpecCommand.StartEmpty, ExitCode, CommonOptions.Verbose)
            .WithRehearsal().Running(RunAsync);

    public static Command Artifacts() => new("artifacts", "Show what to copy to a mirror.")
    {
        CommonOptions.Create("list", "List the binaries and images that a cluster's nodes download, one a line.",
            CommonOptions.Cluster, SpecCommand.File, SpecCommand.AdoptDefaults, To, CommonOptions.Server).Asking(ListAsync),
    };

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var path = parsed.ClusterPath($"/artifacts?version={Uri.EscapeDataString(parsed.GetValue(To) ?? "")}");
        var request = new PlanRequest(SpecCommand.ReadFile(parsed), parsed.GetValue(SpecCommand.AdoptDefaults));
        var artifacts = await host.PostAsync<ClusterArtifacts>(path, request, cancellationToken);
        foreach (var artifact in artifacts.Binaries.Concat(artifacts.Images))
            parsed.Print(new { artifact }, artifact);
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var spec = await SpecCommand.ReadFileAsync(parsed, cancellationToken);
        var request = new PlanRequest(spec, parsed.GetValue(SpecCommand.AdoptDefaults), parsed.GetValue(SpecCommand.StartEmpty));
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        var plan = await PlanAsync(host, parsed, request, cancellationToken);
        parsed.Print([plan.Plan], () => ApplyCommand.Write(parsed, plan));
        return parsed.GetValue(ExitCode) ? ExitCodeOf(plan.Plan) : ExitCodes.Success;
    }

    /// <summary>An apply needs a file, and lacks the options of a bootstrap.</summary>
    private static async Task<ApplyPlan> PlanAsync(
        HostClient host, ParseResult parsed, PlanRequest request, CancellationToken token)
    {
        host.Patience = Operation.Of<ApplyOperation>().LongestCheck!.Value;
        if (request is { AdoptDefaults: false, StartEmpty: false } && !SpecText.IsBlank(request.ToYaml()))
            return await host.PostAsync<ApplyPlan>(parsed.ClusterPath("/apply-plan"), request, token);

        return new([], await host.PostAsync<BootstrapPreview>(parsed.ClusterPath("/plan"), request, token));
    }

    private static int ExitCodeOf(BootstrapPreview preview)
    {
        if (preview.Unreached.Count > 0 || preview.Obstacles.Count > 0)
            return ExitCodes.Incomplete;
        return PlanText.Differs(preview) ? ExitCodes.Differs : ExitCodes.Success;
    }

    public static void Write(ParseResult parsed, BootstrapPreview preview)
    {
        Console.WriteLine($"Cluster '{preview.Cluster}' in {preview.Zone}{CloudName.Suffix(preview.Cloud)}: "
            + $"{Plural.Of(preview.Masters, "master")}, {Plural.Of(preview.Workers, "worker")}, Kubernetes {preview.Version}");
        if (preview.CostPerMonth is { } cost)
            Console.WriteLine($"On Exoscale it costs about "
                + $"CHF {cost} a month (list prices of {ClusterCost.PricesOf}, without {ClusterCost.LeftOut}).");
        if (preview.Chain.Count > 0)
            Console.WriteLine($"The new machines take about {Math.Ceiling(preview.WaitChainSeconds / 60)} min.");
        DryRun.WriteSections(parsed, preview);
        foreach (var line in NewerDefaultsText.Lines(preview.Cluster, preview.NewerDefaults))
            Console.WriteLine(line);
        if (preview.Chain.Count == 0 || !parsed.GetValue(CommonOptions.Verbose))
            return;
        Console.WriteLine("Longest chain of waits:");
        foreach (var link in preview.Chain)
            Console.WriteLine($"  {link.Seconds,4:0} s  {link.What}");
    }
}
