using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;
using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Server.Api;

internal sealed record RunListQuery
{
    private const int LargestPage = 200;
    private const int UsualPage = 50;

    public required HttpRequest Request { get; init; }

    [FromQuery(Name = "cluster"), Description("Only runs of this cluster.")]
    public string? Cluster { get; init; }

    [FromQuery(Name = "definition"), Description("Only runs of this workflow.")]
    public string? Definition { get; init; }

    [FromQuery(Name = "status"), Description("under-way, suspended, paused, succeeded, failed, cancelled or skipped.")]
    public string? Status { get; init; }

    [FromQuery(Name = "search"), Description("Only runs with this text in their id, workflow, cluster, version, nodes or incidents.")]
    public string? Search { get; init; }

    [FromQuery(Name = "since"), Description($"Only runs that started then or later: {PastTime.Examples}, in UTC or with an offset.")]
    public string? Since { get; init; }

    [FromQuery(Name = "until"), Description("Only runs that started before this time.")]
    public string? Until { get; init; }

    [FromQuery(Name = "startedBy"), Description("Only runs that this user, key or trigger started. 'schedule' selects all scheduled runs.")]
    public string? StartedBy { get; init; }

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

    public InstanceFilter FilterAt(DateTimeOffset now) => Of(Status) with
    {
        CorrelationId = Text(Cluster),
        DefinitionId = Text(Definition),
        Idle = IncludesIdle || Text(Definition) is not null ? null : new(IsIdle: false, RunLine.MayIdle),
        SearchTerm = Text(Search),
        Times = TimesAt(now),
        Skip = (int)Math.Min((long)Number * Size, int.MaxValue),
        Take = Size,
    };

    private List<TimeFilter> TimesAt(DateTimeOffset now)
    {
        var (times, faults) = (new List<TimeFilter>(), new List<ConfigurationFault>());
        Add("since", Since, TimeComparison.GreaterThanOrEqual);
        Add("until", Until, TimeComparison.LessThan);
        if (times is [var since, var until] && until.Timestamp <= since.Timestamp)
            faults.Add(new("until", $"'{Until}' is not later than '{Since}', so no run can match."));

        return faults.Count == 0 ? times : throw new ConfigurationException("The filter of runs", faults);

        void Add(string name, string? text, TimeComparison comparison)
        {
            if (string.IsNullOrWhiteSpace(text))
                return;

            if (PastTime.Parse(text, now) is { } time)
                times.Add(new(InstanceTime.CreatedAt, comparison, time));
            else
                faults.Add(new(name, $"'{text}' is not a time. Write it as {PastTime.Examples}."));
        }
    }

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
        "skipped" => new() { IsSkipped = true },
        _ => throw new RequestRefusedException("status",
            $"'{status}' is none of under-way, suspended, paused, succeeded, failed, cancelled and skipped."),
    };
}
