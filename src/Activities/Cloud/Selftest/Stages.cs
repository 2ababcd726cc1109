using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>The stages of a self-test. A report lists each of them, also one that an edit has removed.</summary>
internal static class Stages
{
    public const string Account = "account";
    public const string Build = "build";
    public const string Ingress = "ingress";
    public const string WorkerAdd = WorkflowIds.WorkerAdd;
    public const string Volume = "volume";
    public const string Upgrade = "upgrade";
    public const string Reboot = "reboot";
    public const string ThreeMasters = "three-masters";
    public const string MasterReplace = WorkflowIds.MasterReplace;
    public const string Restore = "restore";
    public const string Questions = "questions";
    public const string Teardown = "teardown";
    public const string Leftovers = "leftovers";

    /// <summary>In their order. The first failure ends them.</summary>
    public static IReadOnlyList<string> Tests { get; } =
    [
        Account, Build, Ingress, WorkerAdd, Volume, Upgrade, Reboot, ThreeMasters, MasterReplace, Restore,
        Questions,
    ];

    /// <summary>These follow the tests, whatever their result.</summary>
    public static IReadOnlyList<string> Ending { get; } = [Teardown, Leftovers];

    public static IReadOnlyList<string> All { get; } = [.. Tests, .. Ending];
}
