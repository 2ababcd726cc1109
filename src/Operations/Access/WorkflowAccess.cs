using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Access;

/// <summary>Only admins change workflows. Others run what an admin has published, and enter it only where it lets them in.</summary>
internal sealed class WorkflowAccess(IEntryPoints entries, IWorkflowInstances instances)
{
    private const string TaskBookmark = "Elsa.RunTask";

    /// <summary>Null if anyone may call. An unknown policy requires an admin.</summary>
    public static AccessRole? RoleOf(HttpEndpointStimulus endpoint) => (endpoint.Authorize, endpoint.Policy) switch
    {
        (false, _) => null,
        (true, null or "") => AccessRole.Operator,
        (true, var policy) =>
            Enum.TryParse<AccessRole>(policy, ignoreCase: true, out var role) && Enum.IsDefined(role) ? role : AccessRole.Admin,
    };

    /// <summary>A flowchart begins at whichever activity is named as the trigger, and so leaves out all steps before it.</summary>
    public async Task CheckStartAsync(
        ClaimsPrincipal user, WorkflowDefinition definition, string? triggerActivityId, CancellationToken cancellationToken)
    {
        if (user.IsAtLeast(AccessRole.Admin))
            return;
        if (!definition.IsPublished)
            throw new AdminOnlyException($"run version {definition.Version} of '{definition.DefinitionId}', because it is not published");
        if (string.IsNullOrEmpty(triggerActivityId))
            return;
        var triggers = await entries.TriggersAsync(definition.Id, triggerActivityId, cancellationToken);
        var start = $"start '{definition.DefinitionId}' at '{triggerActivityId}'";
        if (triggers.Count == 0)
            throw new AdminOnlyException($"{start}, because it is not a trigger of that workflow");
        if (triggers.Any(trigger => trigger.Endpoint is { } endpoint && RoleOf(endpoint) is { } role && !user.IsAtLeast(role)))
            throw new AdminOnlyException($"{start}, because of that endpoint's policy");
    }

    /// <summary>A task's id is that of its bookmark, so the same request would resume an endpoint or any other waiting step.</summary>
    public async Task CheckTaskAsync(ClaimsPrincipal user, string taskId, CancellationToken cancellationToken)
    {
        if (!user.IsAtLeast(AccessRole.Admin) && await entries.BookmarkNameAsync(taskId, cancellationToken) is not (null or TaskBookmark))
            throw new AdminOnlyException($"resume '{taskId}' here, because it is not a task");
    }

    /// <summary>A skipped endpoint lets the run continue without a request that its policy allows.</summary>
    public async Task CheckSkipAsync(ClaimsPrincipal user, string run, CancellationToken cancellationToken)
    {
        if (user.IsAtLeast(AccessRole.Admin))
            return;
        var incidents = await instances.IncidentsAsync(run, cancellationToken: cancellationToken);
        if (incidents.FirstOrDefault(incident => incident.ActivityType == HttpEndpoint.TypeName) is { } endpoint)
            throw new AdminOnlyException($"skip the HTTP endpoint '{endpoint.DisplayName}'");
    }
}

internal sealed class AdminOnlyException(string action) : ForbiddenException($"Only an admin may {action}.");
