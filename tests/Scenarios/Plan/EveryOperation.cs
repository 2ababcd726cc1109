using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.Plan;

/// <summary>Dry runs for an upgraded cluster of 3+2 nodes. A new operation fails until it has its options.</summary>
internal static class EveryOperation
{
    public static async Task<Ended> DryRunAsync(Stage stage, Operation operation, string spec)
    {
        var plan = await stage.RunAsync([.. CommandOf(operation, spec), "--dry-run"]);
        plan.ExitCode.ShouldBeOneOf([0, 18], $"{plan}");
        return plan;
    }

    public static string[] CommandOf(Operation operation, string spec) =>
        [operation.Command, "demo", .. OptionsOf(operation, spec).Split(' ', StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>A list of a plan, also of the one that `apply` prints.</summary>
    public static List<string> Part(this Ended ended, string name)
    {
        var json = ended.Summary.Json;
        var plan = json.TryGetProperty("plan", out var inner) ? inner : json;
        return [.. plan.GetProperty(name).EnumerateArray().Select(item => item.ToString())];
    }

    private static string OptionsOf(Operation operation, string spec) => operation.Id switch
    {
        "cluster-bootstrap" or "cluster-apply" => $"--spec {spec}",
        "cluster-upgrade" => $"--to {Meeting.Minor}",
        "upgrade-rehearsal" => $"--to {Meeting.Minor} --rehearse",
        "cluster-patch" => "--to v1.36.12",
        "worker-add" => "--workers 3",
        "worker-remove" => "--node demo-worker-2",
        "worker-replace" => "demo-worker-2",
        "master-replace" => "demo-master-3",
        "master-remove" => "--masters 1",
        "os-maintenance" => "--now",
        "backup-drill" => "--verify",
        "certificate-renewal" => "--renew",
        "encryption-key-rotation" => "--rotate-encryption-key",
        "object-undelete" => "--namespace default",
        _ => "",
    };
}
