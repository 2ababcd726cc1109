using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Server.Api;

/// <summary>The mocks that come with the start of a run.</summary>
internal static class RequestedResults
{
    public const string Subject = "The file of mocks";

    /// <summary>Null if the request has none.</summary>
    public static async Task<CannedCase?> ReadAsync(
        OwnRunRequest request, WorkflowDefinition workflow, string cluster, HttpContext context)
    {
        if (request.Results is not { } file)
            return request.Case is null ? null : throw Refusal("A case needs it. Add --results FILE.");

        var services = context.RequestServices;
        if (services.GetRequiredService<HostSetup>().Cloud is not { IsRehearsal: true })
            throw Refusal("Only a rehearsal takes it. Here, the commands would really run, so nothing was started.");

        // Steps may work on the nodes of other clusters.
        var hasOthers = OwnInputs.OtherClusters(workflow, cluster).Count > 0;
        var plan = await services.GetRequiredService<ClusterRegistry>().PlanAsync(cluster, context.RequestAborted);
        var faults = new List<ConfigurationFault>();
        var canned = file.Read(workflow.Document, faults, hasOthers ? null : plan);
        if (faults.Count > 0)
            throw new ConfigurationException(Subject, faults);
        if (request.Case is null && canned is not { Usual: [], Cases: [_, ..] })
            return new("", canned.Usual);

        var names = string.Join(", ", canned.Cases.Select(one => $"'{one.Name}'").DefaultIfEmpty("none"));
        return canned.Cases.FirstOrDefault(one => one.Name == request.Case)
            ?? throw Refusal($"Choose one of its cases with --case. It has {names}.");
    }

    private static ConfigurationException Refusal(string reason) => new(Subject, "", reason);
}
