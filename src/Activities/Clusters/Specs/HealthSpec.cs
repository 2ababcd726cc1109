using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record HealthSpec
{
    [Description("How many minutes health is watched after an automatic patch, 1 to 1440.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int WatchMinutes { get; init; } = 30;

    [Description("How many seconds a problem must last before it counts, 0 to 3600.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int ToleranceSeconds { get; init; } = 120;

    [Description("Whether a rolling change stops at the first node that fails its gate.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public bool Gates { get; init; } = true;

    [Description("GET requests that must succeed.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    public IReadOnlyList<HttpCheckSpec> Http { get; init; } = [];

    [Description("Prometheus queries whose values must be within limits. A query without data fails.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    public IReadOnlyList<PrometheusCheckSpec> Prometheus { get; init; } = [];

    [Description("Jobs that must complete in the cluster.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Admin)]
    public IReadOnlyList<JobCheckSpec> Jobs { get; init; } = [];
}

/// <summary>The fields that the user's own health checks have in common.</summary>
internal abstract record HealthCheckSpec : SpecItem
{
    [Description("A name that no other check has: at most 30 lower-case letters, digits and dashes.")]
    public string Name { get; init; } = "";

    public override string Identity() => Name;
}

internal abstract record RequestCheckSpec : HealthCheckSpec
{
    [Description("An http or https address. A Service, as in http://NAME.NAMESPACE.svc:8080, is reached through the API server.")]
    public string Url { get; init; } = "";

    [Description("The header Authorization, with a reference to a secret, as in Bearer ${secret:NAME}.")]
    public string Authorization { get; init; } = "";
}

internal sealed record HttpCheckSpec : RequestCheckSpec
{
    [Description("The status that the answer must have. 0 accepts 200 to 299. Redirects are not followed.")]
    public int Status { get; init; }

    [Description("A string that the first megabyte of the answer must contain.")]
    public string Contains { get; init; } = "";
}

internal sealed record PrometheusCheckSpec : RequestCheckSpec
{
    [Description("An instant query in PromQL. It is sent to /api/v1/query below url.")]
    [Multiline]
    public string Query { get; init; } = "";

    [Description("The lowest value that a series may have, as in 0.99. Name min, max or both.")]
    public string Min { get; init; } = "";

    [Description("The highest value that a series may have.")]
    public string Max { get; init; } = "";

    /// <summary>Null if the string is no finite number.</summary>
    internal static double? Number(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) ? number : null;
}

internal sealed record JobCheckSpec : HealthCheckSpec
{
    [Description("An existing namespace, in which the Job runs.")]
    public string Namespace { get; init; } = "default";

    [Description("The image of the Job's container.")]
    public string Image { get; init; } = "";

    [Description("The program and its arguments. It must exit with 0. Empty runs the image's own command.")]
    [Multiline]
    public IReadOnlyList<string> Command { get; init; } = [];

    [Description("The pod's service account. Empty: the pod gets no token for the API.")]
    public string ServiceAccount { get; init; } = "";

    [Description("A Secret in the namespace, whose keys become the container's environment variables.")]
    public string EnvFromSecret { get; init; } = "";

    [Description("The user that runs the program. Only 0, which is root, violates the Pod Security Standard restricted.")]
    public int RunAsUser { get; init; } = 65534;

    [Description("How many seconds the Job may take with its start, 10 to 3600.")]
    public int TimeoutSeconds { get; init; } = 120;
}
