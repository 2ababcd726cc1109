using Masterplan.Runtime.Authoring;

namespace Masterplan.Host.Elsa.Descriptors;

/// <summary>Studio sorts its categories by name, so these two are the first and the last.</summary>
internal static class Palette
{
    public const string General = "Actions";
    public const string Inner = "Within operations";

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
        if (step.Namespace != "Masterplan" || step.Category == General)
            return step.Category;

        return AlsoGeneral.Contains(step.Name) ? General : Inner;
    }
}
