using Masterplan.Runtime.Authoring;

namespace Masterplan.Server.Elsa.Descriptors;

/// <summary>Studio sorts its categories by name, so these are the first two and the last.</summary>
internal static class Palette
{
    public const string Kit = "A kit for clusters";
    public const string General = "Actions";
    public const string Inner = "Within operations";

    /// <summary>The activities that build and upgrade a cluster.</summary>
    public static readonly string[] Six =
        ["CreateSecurityGroup", "LaunchCoreOsNode", "IssueCertificate", "PushManifest", "WaitForEtcdQuorum", "DrainAndUpgradeNode"];

    /// <summary>The six, and the steps that the templates draw beside them, in the order of their use.</summary>
    private static readonly string[] InKit =
    [
        "PlanCluster", "PreflightCloud", "CreateSecurityGroup", "ForEachNode", "LaunchCoreOsNode", "IssueCertificate", "ConfigureNode",
        "PushManifest", "WaitForEtcdQuorum", "InstallAddOns", "WaitForAddOns", "UpgradePreflight", "DrainAndUpgradeNode", "FinishUpgrade",
    ];

    /// <summary>Steps of our operations that are useful on their own.</summary>
    private static readonly string[] AlsoGeneral =
    [
        "AcquireDisruptionLock", "Always", "BackupEtcd", "CheckHealth", "CordonNode", "DrainNode", "FailRun", "LimitRunTime",
        "NoteBaseline", "Notify", "PassGate", "RebootNode", "ReleaseDisruptionLock", "RunOperation", "SaveJournal",
        "UncordonNode", "WaitForApproval", "WaitForControlPlane",
    ];

    public static string CategoryOf(ActivityDescriptor step)
    {
        if (step.ClrType == typeof(Workflow))
            return Inner;
        if (step.Namespace != "Masterplan")
            return step.Category;
        if (InKit.Contains(step.Name))
            return Kit;

        return step.Category == General || AlsoGeneral.Contains(step.Name) ? General : Inner;
    }

    /// <summary>Null outside the kit, where Studio sorts by name.</summary>
    public static int? PlaceOf(ActivityDescriptor step) => CategoryOf(step) == Kit ? InKit.IndexOf(step.Name) : null;
}
