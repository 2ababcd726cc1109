using Masterplan.Activities.Composition;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Operations.Steering;

/// <summary>Records where in the rehearsal's log of waits a run began.</summary>
internal static class RunMarks
{
    public static async Task WriteAsync(
        DataFolder folder, CloudEndpoint cloud, string run, CancellationToken cancellationToken)
    {
        if (!cloud.IsRehearsal)
            return;
        if (await AskAsync<RehearsalStatus>(cloud, "rehearsal/status", cancellationToken) is not { } status)
            return;

        var path = PathOf(folder, run);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, status.Latencies.ToString(), cancellationToken);
    }

    public static async Task<IReadOnlyList<LatencyLog.Entry>> WaitsAsync(
        DataFolder folder, CloudEndpoint cloud, string run, CancellationToken cancellationToken)
    {
        if (!cloud.IsRehearsal || !File.Exists(PathOf(folder, run)))
            return [];

        var since = await File.ReadAllTextAsync(PathOf(folder, run), cancellationToken);
        var page = await AskAsync<LatencyPage>(
            cloud, $"rehearsal/latencies?since={since}", cancellationToken);
        return page?.Entries ?? [];
    }

    /// <summary>Null if the rehearsal has stopped. Neither a run nor its summary needs the waits.</summary>
    private static async Task<T?> AskAsync<T>(
        CloudEndpoint cloud, string path, CancellationToken cancellationToken)
        where T : class
    {
        var transport = Surroundings.Current.Transport(new SocketsHttpHandler());
        using var http = new HttpClient(transport) { BaseAddress = new Uri(cloud.Address!, "/") };
        try
        {
            return await http.GetFromJsonAsync<T>(path, cancellationToken);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private static string PathOf(DataFolder folder, string run) =>
        Path.Combine(folder.Root, "rehearsal", "marks", run);
}
