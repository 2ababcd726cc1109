using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Reboots;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class UnlockCommand
{
    private static readonly Option<string?> Unlock = CommonOptions.Of<string?>("--unlock", "HOLDER",
        "Release the reboot lock of a machine, or the disruption lock of a run that has ended.");

    public static OtherUse Use() => new(Operation.Of<MaintenanceOperation>(), [Unlock],
        (parsed, token) => parsed.GetValue(Unlock) is { } holder ? UnlockAsync(parsed, holder, token) : null);

    private static async Task<int> UnlockAsync(ParseResult parsed, string holder, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        await host.DeleteAsync(parsed.ClusterPath($"/locks/{Uri.EscapeDataString(holder)}"), cancellationToken);
        Console.WriteLine($"The lock that '{holder}' held on cluster '{parsed.GetValue(CommonOptions.Cluster)}' is released.");
        return ExitCodes.Success;
    }
}
