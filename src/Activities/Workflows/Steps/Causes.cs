using System.ComponentModel;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Steps;

/// <summary>Why a step has failed. Incidents store these values, so none may change.</summary>
internal static class Causes
{
    [Description("Exoscale refuses the API key")]
    public const string CloudCredentials = "cloud-credentials";

    [Description("Exoscale fails or does not answer")]
    public const string CloudUnavailable = "cloud-unavailable";

    [Description("etcd is full, and refuses changes")]
    public const string EtcdFull = "etcd-full";

    [Description("another process holds a port of etcd")]
    public const string EtcdPortBusy = "etcd-port-busy";

    [Description("a rotation keeps the old keys, because the bucket does not take the new ones")]
    public const string KeysNotCopied = "keys-not-copied";

    [Description("the step may not stop a master while another master, etcd member or API server is down")]
    public const string MasterAway = "master-away";

    [Description("a node lacks the files of a rotation's current stage")]
    public const string MissedStage = "missed-stage";

    [Description("the node still has pods that must be evicted first")]
    public const string NotDrained = "not-drained";

    [Description("a node has no instance")]
    public const string NotLaunched = "not-launched";

    [Description("a node is not registered with Kubernetes")]
    public const string NotRegistered = "not-registered";

    [Description("a node lacks a program that the step needs, or the program does not work")]
    public const string ProgramMissing = "program-missing";

    [Description("only the message has the cause; `retry-alike` compares messages without their names and numbers")]
    public const string Other = "other";

    /// <summary>
    /// etcd's own words: its error, and its alarm. API servers, Helm and etcdctl pass them on.
    /// </summary>
    private static readonly string[] OfFullEtcd = ["database space exceeded", "NOSPACE"];

    public static string Of(Exception fault) => fault switch
    {
        MasterplanException { Cause: { } known } => known,
        ExoscaleException { Kind: ExoscaleErrorKind.Credentials } => CloudCredentials,
        ExoscaleException { Kind: ExoscaleErrorKind.Server or ExoscaleErrorKind.Unreachable } =>
            CloudUnavailable,
        _ when QuotesFullEtcd(fault.Message) => EtcdFull,
        { InnerException: { } inner } => Of(inner),
        _ => Other,
    };

    public static bool QuotesFullEtcd(string text) => OfFullEtcd.Any(text.Contains);

    /// <summary>The runtime copies these keys into the incident.</summary>
    public static void Attach(Exception fault, string? subject)
    {
        fault.Data["Cause"] = Of(fault);
        fault.Data["Subject"] = subject;
    }
}
