using System.Text.Json;
using Masterplan.Lab.Tests;
using Masterplan.Real.Watching;

namespace Masterplan.Real.Harness;

/// <summary>The gaps that a plan announces, each between the steps that cause and end it.</summary>
internal static class Announcements
{
    /// <summary>From the deletion of the master until its successor serves.</summary>
    public static Gap[] OfMasterDeletion(JsonElement plan, EndedProgram run) => Announces(plan, "Requests to the API can fail")
        ? [new(run.TimeOf("Started", "DeleteInstance"), run.TimeOf("Completed", "MasterBack"), Route.Api)]
        : [];

    /// <summary>The API returns with the control plane. Pods and their Services follow by the end of the run.</summary>
    public static Gap[] OfRestore(JsonElement plan, EndedProgram run)
    {
        if (!Announces(plan, "The API is unavailable"))
            return [];

        var stopped = run.TimeOf("Started", "Restore");
        return
        [
            new(stopped, run.TimeOf("Completed", "StartControlPlane"), Route.Api),
            new(stopped, run.TimeOf("Completed", "EnforceWebhooks"), Route.Ingress, Route.Service, Route.Dns),
        ];
    }

    public static DateTimeOffset TimeOf(this EndedProgram run, string happened, string activity) =>
        run.Lines.Last(line => line.Is(happened, activity)).GetProperty("time").GetDateTimeOffset();

    private static bool Announces(JsonElement plan, string text) =>
        plan.GetProperty("effects").EnumerateArray().Any(effect => $"{effect}".Contains(text, StringComparison.Ordinal));
}
