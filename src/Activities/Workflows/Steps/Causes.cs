using Masterplan.Exoscale;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Finds the cause of a fault, and converts a cause to and from the two columns of an incident.</summary>
internal static class Causes
{
    /// <summary>etcd's own words: its error, and its alarm. API servers, Helm and etcdctl pass them on.</summary>
    private static readonly string[] OfFullEtcd = ["database space exceeded", "NOSPACE"];

    /// <summary>One cause of each type, with an empty subject.</summary>
    public static IReadOnlyList<Cause> All => field ??=
        [.. typeof(Cause).GetNestedTypes().Where(type => type.IsSealed).Select(type => Create(type, ""))];

    public static Cause Of(Exception fault) => fault switch
    {
        _ when Named(fault) is Cause.OfNode known and not Cause.NodeNotReady => known,
        _ when QuotesFullEtcd(fault.Message) => new Cause.EtcdFull(),
        _ when Named(fault) is { } known => known,
        ExoscaleException { Kind: ExoscaleErrorKind.Credentials } => new Cause.CloudCredentials(),
        ExoscaleException { Kind: ExoscaleErrorKind.Server or ExoscaleErrorKind.Unreachable } => new Cause.CloudUnavailable(),
        ExoscaleException => new Cause.CloudRefuses(),
        { InnerException: { } inner } => Of(inner),
        _ => new Cause.Other(),
    };

    public static bool QuotesFullEtcd(string text) => OfFullEtcd.Any(text.Contains);

    /// <summary>The runtime copies these keys into the incident. The subject is the step's, unless the cause has its own.</summary>
    public static void Attach(Exception fault, Cause cause, string? subject)
    {
        fault.Data["Cause"] = Write(cause);
        fault.Data["Subject"] = cause is Cause.OfNode own ? own.Node : subject;
    }

    public static bool IsAttached(Exception fault) => fault.Data.Contains("Cause");

    public static string Write(Cause cause) => cause.Detail is null ? cause.Code : $"{cause.Code}:{cause.Detail}";

    public static Cause Read(string stored, string? subject)
    {
        var parts = stored.Split(':', 2);
        var kind = All.FirstOrDefault(cause => cause.Code == parts[0]) ?? new Cause.Other();
        return Create(kind.GetType(), parts.ElementAtOrDefault(1) ?? subject ?? "");
    }

    private static Cause? Named(Exception fault) => (fault as MasterplanException)?.Cause ?? (fault as NotYetException)?.Progress.Cause;

    private static Cause Create(Type type, string subject)
    {
        var constructor = type.GetConstructors().Single();
        return (Cause)constructor.Invoke([.. constructor.GetParameters().Select(_ => subject)]);
    }
}
