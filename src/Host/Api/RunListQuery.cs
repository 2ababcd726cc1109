using System.ComponentModel;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Host.Api;

internal sealed record RunListQuery
{
    private const int LargestPage = 200;
    private const int UsualPage = 50;

    public required HttpRequest Request { get; init; }

    [FromQuery(Name = "cluster"), Description("Only runs of this cluster.")]
    public string? Cluster { get; init; }

    [FromQuery(Name = "definition"), Description("Only runs of this workflow.")]
    public string? Definition { get; init; }

    [FromQuery(Name = "status"), Description("under-way, suspended, paused, succeeded, failed or cancelled.")]
    public string? Status { get; init; }

    [FromQuery(Name = "search"), Description("Only runs with this text in their id, workflow, cluster, version, nodes or incidents.")]
    public string? Search { get; init; }

    [FromQuery(Name = "all"), Description("true includes scheduled runs that had nothing to do. So does naming their workflow.")]
    public string? All { get; init; }

    [FromQuery(Name = "page"), Description("The page, counted from 0.")]
    public string? Page { get; init; }

    [FromQuery(Name = "pageSize"), Description("Runs a page, 1 to 200; 50 if unset.")]
    public string? PageSize { get; init; }

    public bool IncludesIdle => All switch
    {
        null or "" or "false" => false,
        "true" => true,
        _ => throw new RequestRefusedException("all", $"'{All}' is neither true nor false."),
    };

    public int Number => Request.Number("page") ?? 0;

    public int Size => Math.Clamp(Request.Number("pageSize") ?? UsualPage, 1, LargestPage);

    public InstanceFilter Filter => Of(Status) with
    {
        CorrelationId = Text(Cluster),
        DefinitionId = Text(Definition),
        Idle = IncludesIdle || Text(Definition) is not null ? null : new(IsIdle: false, RunLine.MayIdle),
        SearchTerm = Text(Search),
        Skip = (int)Math.Min((long)Number * Size, int.MaxValue),
        Take = Size,
    };

    private static string? Text(string? value) => string.IsNullOrEmpty(value) ? null : value;

    private static InstanceFilter Of(string? status) => status switch
    {
        null or "" => new(),
        "under-way" => new() { Status = WorkflowStatus.Running, HasIncidents = false, IsPaused = false },
        "suspended" => new() { Status = WorkflowStatus.Running, HasIncidents = true },
        "paused" => new() { Status = WorkflowStatus.Running, IsPaused = true },
        "succeeded" => new() { SubStatuses = [WorkflowSubStatus.Finished] },
        "failed" => new() { SubStatuses = [WorkflowSubStatus.Faulted] },
        "cancelled" => new() { SubStatuses = [WorkflowSubStatus.Cancelled] },
        _ => throw new RequestRefusedException("status",
            $"'{status}' is none of under-way, suspended, paused, succeeded, failed and cancelled."),
    };
}
