using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal sealed record DeleteOptions(long? GraceSeconds = null, string? Propagation = null, string? Uid = null,
    string? ResourceVersion = null, bool DryRun = false)
{
    public static DeleteOptions From(JsonNode? body) => new(
        body.Number("gracePeriodSeconds"),
        body.Text("propagationPolicy") ?? (body.Flag("orphanDependents") ? "Orphan" : null),
        body.Text("preconditions", "uid"),
        body.Text("preconditions", "resourceVersion"),
        body.Texts("dryRun").Contains("All"));
}

/// <summary>Without a manager, field ownership stays as it is, as for built-in controllers.</summary>
internal sealed record WriteOptions(string? Manager = null, bool DryRun = false, string Subresource = "", bool IsApply = false)
{
    public static WriteOptions Plain { get; } = new();

    public static WriteOptions Status { get; } = new(Subresource: "status");
}
