using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Monitoring.Doctor;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Assemblies;

namespace Masterplan.Server.Api;

internal sealed record DoctorRequest(
    [property: Description("The cluster's name. Without a spec, it must exist.")] string? Cluster = null,
    [property: Description("A spec as YAML. Without it, the cluster's own is checked, or the defaults.")] string? Spec = null);

internal static class DoctorEndpoint
{
    private const string Unnamed = "new-cluster";

    public static void MapDoctor(this IEndpointRouteBuilder api) =>
        api.MapPost("/doctor", AnswerAsync).Audited("Ask the doctor", AccessRole.Operator)
            .Answers<IReadOnlyList<DoctorLine>>("Checks the account, the sources and a cluster's care. Changes nothing.", 400);

    [ChecksClusters]
    private static async Task<IReadOnlyList<DoctorLine>> AnswerAsync(DoctorRequest request, HttpContext context)
    {
        var (services, token, yaml) = (context.RequestServices, context.RequestAborted, request.Spec ?? "");
        var name = request.Cluster ?? (ClusterSpecReader.NameIn(yaml) is { Length: > 0 } written ? written : Unnamed);
        Caller.Require(name);
        var input = new RunInput(RunInput.Of(name, (BootstrapOperation.Spec, yaml)).Values) { FollowsOtherRuns = true };
        var asked = new OperationScope(services, input, token);
        var known = request is { Cluster: not null, Spec: null } ? await asked.KnownAsync() : await asked.FindAsync();
        var spec = SpecRevision.Revise(known, name, BootstrapOperation.RequestOf(input)).Spec;

        // The checks send the bucket's key to the address in the spec.
        var guards = services.GetRequiredService<ClusterChecks>();
        if (!context.User.IsAtLeast(AccessRole.Admin))
            await guards.GuardedAsync(input, token);
        await guards.UsableAsync(input.Cluster, token);

        var scope = new ClusterScope(services, "", new(spec) { CreatedAt = known?.CreatedAt }, token);
        if (await scope.FindLagAsync() is { } lag)
            return [DoctorLine.Of(HealthVerdict.ConditionOf(lag, name))];

        var sources = new SourceChecks(scope).RunAsync();
        List<Condition> lines = [.. await new AccountChecks(scope).RunAsync(), .. await sources];
        lines.Add(NetworkCheck.Of(spec, isBuilt: known is not null));
        lines.AddRange(DatabaseConditions.Of(services.GetRequiredService<IStoreStatus>()));
        if (known?.ReadSpec() is { Problem: null })
            lines.AddRange(await ClusterCheckup.RunAsync(await asked.OfClusterAsync()));

        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        foreach (var workflow in await definitions.ListAsync(VersionOptions.Published, token))
            lines.AddRange(WorkflowChecks.Of(workflow, definitions));
        lines.AddRange(WorkflowChecks.Of(services.GetRequiredService<ActivityFolder>()));

        // Nobody has chosen the defaults, whose operatorCidrs serve only a rehearsal.
        if (known is null && request.Spec is null)
        {
            lines[lines.FindIndex(line => line.Key == "spec")] =
                DoctorLine.Unknown("spec", "None was given, so the checks assume six nodes.", $"{new Hint("init", "NAME")} writes one.");
        }

        return lines.ConvertAll(DoctorLine.Of);
    }
}
