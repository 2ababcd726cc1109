using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Host.Clusters.Doctor;

/// <summary>The status is <c>ok</c>, <c>warning</c>, <c>failed</c> or <c>unknown</c>. All but the first have a remedy.</summary>
internal sealed record DoctorLine(string Check, string Status, string Message, string? Remedy)
{
    public const string Failure = "failed";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static DoctorLine Ok(string check, string message) => new(check, "ok", message, null);

    public static DoctorLine Warning(string check, string message, string remedy) => new(check, "warning", message, remedy);

    public static DoctorLine Failed(string check, string message, string remedy) => new(check, Failure, message, remedy);

    public static DoctorLine Unknown(string check, string message, string remedy) => new(check, "unknown", message, remedy);

    /// <summary>A check that gets no answer is unknown, and does not prevent the others.</summary>
    public static async Task<DoctorLine> TryAsync(ClusterScope scope, string check, Func<string, Task<DoctorLine>> look)
    {
        try
        {
            return await look(check).WaitAsync(Patience, scope.Clock, scope.CancellationToken);
        }
        catch (Exception exception) when (exception is MasterplanException or ExoscaleException or HttpRequestException or TimeoutException)
        {
            return Unknown(check, exception.Message, "Check this host's network and its key's policy, then ask again.");
        }
    }
}
