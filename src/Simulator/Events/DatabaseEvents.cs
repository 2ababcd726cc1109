using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Masterplan.Simulator.Checks;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Masterplan.Simulator.Events;

/// <summary>The host keeps running while its database accepts no writes.</summary>
internal static class DatabaseEvents
{
    private const string Frequent = "own-frequent";

    private const string Definition = $$"""
        {"definitionId": "{{Frequent}}", "root": {"id": "All", "type": "Elsa.Sequence", "activities": [
           {"id": "Timer", "type": "Elsa.Timer", "customProperties": {"canStartWorkflow": true},
            "interval": {"expression": {"type": "Literal", "value": "10s"} } }]} }
        """;

    /// <summary>It covers four times of the schedule, and ends well before the fifth.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(43);

    /// <summary>Only scripts choose it, at a quiet moment: unlike PostgreSQL, a read-only SQLite file fails the steps of runs.</summary>
    public static EventKind ReadOnly { get; } = new("database-read-only", RefuseWritesAsync) { NeedsHost = true, IsOutside = true };

    private static async Task<string?> RefuseWritesAsync(Scene scene, Random random)
    {
        var services = scene.Host.Services;
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(Definition);
        var writer = await services.GetRequiredService<ISharedStore>().WriteAsync(session =>
        {
            session.Execute("PRAGMA query_only=ON");
            return session.Rows("SELECT 1", row => raw.sqlite3_db_handle(((SqliteDataReader)row).Handle))[0];
        });
        await Task.Delay(Outage, scene.Clock);
        raw.sqlite3_exec(writer, "PRAGMA query_only=OFF");
        await Task.Delay(TimeSpan.FromSeconds(4), scene.Clock);
        await definitions.RetractAsync(Frequent);

        var runs = await services.GetRequiredService<IWorkflowInstances>().ListAsync(new() { DefinitionId = Frequent });
        var text = $"The database accepts no writes for {Outage.TotalSeconds:0} s. Runs for the four missed times: {runs.Items.Count}.";
        if (runs.Items.Count != 1)
            scene.Break(Promise.Calendar, text);
        return text;
    }
}
