using Masterplan.Exoscale;

namespace Masterplan.Activities.Steps;

/// <summary>Why a step has failed. Incidents store these values, so none may change.</summary>
internal static class Causes
{
    public const string CloudCredentials = "cloud-credentials";
    public const string CloudUnavailable = "cloud-unavailable";
    public const string EtcdFull = "etcd-full";
    public const string EtcdPortBusy = "etcd-port-busy";
    public const string MasterAway = "master-away";
    public const string MissedStage = "missed-stage";
    public const string NotDrained = "not-drained";
    public const string NotLaunched = "not-launched";
    public const string NotRegistered = "not-registered";

    /// <summary>The types of the step and of its fault say all that is known.</summary>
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
