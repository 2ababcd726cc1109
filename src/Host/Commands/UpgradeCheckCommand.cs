using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class UpgradeCheckCommand
{
    private static readonly Option<bool> Check =
        CommonOptions.Of<bool>("--check", null, "Only show what to fix before the upgrade. Changes nothing.");

    public static OtherUse Use() =>
        new(Operation.Of<UpgradeOperation>(), [Check], (parsed, token) => parsed.GetValue(Check) ? CheckAsync(parsed, token) : null);

    private static async Task<int> CheckAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        var query = QueryString.Create("version", parsed.GetValue(InputOption.Option<string>(UpgradeOperation.Version))!)
            .Add("soak", parsed.GetValue(InputOption.Option<string>(UpgradeOperation.Soak)) ?? "")
            .Add("approval", parsed.GetValue(InputOption.Option<bool>(UpgradeOperation.Approval)) ? "true" : "")
            .Add("webhook", parsed.GetValue(CommonOptions.Webhook) ?? "");
        var path = parsed.ClusterPath($"/upgrade-outlook{query}");
        var outlook = await host.GetAsync<UpgradeOutlook>(path, cancellationToken);
        var (findings, losses) = outlook;
        foreach (var workload in outlook.Workloads)
            parsed.Print(new { workload }, Printable.Line($"{workload}"));
        foreach (var loss in losses)
            parsed.Print(new { loss }, $"Loss: {loss}");
        foreach (var warning in outlook.Warnings)
            parsed.Print(new { warning }, $"Warning: {warning}");
        foreach (var finding in findings)
            parsed.Print(new { finding }, finding);
        if (findings.Count == 0 && !parsed.GetValue(CommonOptions.Json))
            Console.WriteLine("Nothing has to be fixed before this upgrade.");
        return findings.Count == 0 ? ExitCodes.Success : ExitCodes.BadInput;
    }
}
