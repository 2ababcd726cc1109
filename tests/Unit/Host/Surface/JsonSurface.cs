using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Host.Commands;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Webhooks;
using Masterplan.Operations.Schedules;
using Masterplan.Rehearsal.Processes;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Host.Tests.Surface;

/// <summary>The fields that commands print with --json, and those of webhooks. A new kind of output needs a line here.</summary>
internal static class JsonSurface
{
    private static readonly (string Output, Type Type)[] Outputs =
    [
        ("artifacts list", Anonymous("artifact")),
        ("audit", typeof(AuditEntry)),
        ("audit --verify", typeof(AuditCheck)),
        ("audit saved", Anonymous("log")),
        ("backup --fetch", typeof(Masterplan.Operations.Clusters.Backups.FetchedBackup)),
        ("backup --list", typeof(EtcdBackup)),
        ("backup --out", typeof(WrittenBackup)),
        ("forget", typeof(Masterplan.Operations.Clusters.Leaving.ForgetPlan)),
        ("certificates", typeof(CertificateLine)),
        ("export", Anonymous("file", "bytes")),
        ("import", Anonymous("file", "madeAt")),
        ("key-ring", typeof(Activities.Certificates.KeyRings.KeyRingStatus)),
        ("notifications", typeof(NotificationsView)),
        ("notifications add", typeof(NewChannel)),
        ("notifications test", typeof(ChannelTest)),
        ("plan", typeof(BootstrapPreview)),
        ("rehearsal os-update", Anonymous("nodes")),
        ("rehearsal start", typeof(RehearsalDescription)),
        ("rehearsal status", Anonymous("running", "endpoint")),
        ("rehearsal stop", Anonymous("stopped")),
        ("approvals", typeof(ApprovalLine)),
        ("runs", typeof(RunLine)),
        ("runs show", typeof(RunDetail)),
        ("schedules", typeof(ScheduleLine)),
        ("secrets list", Anonymous("secret")),
        ("spec", typeof(PrintedSpec)),
        ("status", typeof(ListedCluster)),
        ("status NAME", typeof(ClusterStatus)),
        ("support-bundle", typeof(SavedBundle)),
        ("upgrade --check", Anonymous("finding")),
        ("upgrade --check, a workload", typeof(Activities.Nodes.Drains.WorkloadForecast)),
        ("workflows", typeof(WorkflowLine)),
        ("workflows apply, check and export", typeof(WorkflowFileLine)),
        ("workflows diff", typeof(WorkflowDifference)),
        ("a run's first line", Anonymous("event", "run")),
        ("a run's step", Anonymous("event", "execution")),
        ("a run's last line", Anonymous("waitChainSeconds", "next")),
        ("a run's report", typeof(DrillReport)),
        ("a run's incident", Anonymous("Id", "step")),
        ("an error", Anonymous("error", "exitCode")),
        ("a notification", typeof(NoticeLine)),
        ("a webhook", typeof(WebhookNotice)),
    ];

    public static IEnumerable<string> Lines() =>
        Outputs.SelectMany(output => Fields(output.Type, "", []).Select(field => $"json {output.Output}: {field}"));

    /// <summary>The smallest anonymous type of the host that has these fields.</summary>
    private static Type Anonymous(params string[] fields)
    {
        var found = typeof(RootCommandFactory).Assembly.GetTypes()
            .Where(type => type.Name.Contains("AnonymousType", StringComparison.Ordinal))
            .Where(type => fields.All(field => type.GetProperty(field) is not null))
            .MinBy(type => type.GetProperties().Length)
            .ShouldNotBeNull($"No output has the fields {string.Join(", ", fields)} any more.");
        return found.MakeGenericType([.. found.GetGenericArguments().Select(_ => typeof(string))]);
    }

    private static IEnumerable<string> Fields(Type type, string path, Type[] parents)
    {
        var shape = JsonSerializerOptions.Web.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        if (shape.Kind == JsonTypeInfoKind.Enumerable)
            return Fields(shape.ElementType!, $"{path}[]", parents);
        if (parents.Contains(type))
            return [];
        return shape.Properties.Where(property => property.Get is not null).SelectMany(property =>
        {
            var field = $"{path}.{property.Name}".TrimStart('.');
            return Fields(property.PropertyType, field, [.. parents, type]).Prepend(field);
        });
    }
}
