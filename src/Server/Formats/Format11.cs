using Masterplan.Activities.Migrations;
using Masterplan.Runtime.Store.Migrations;

namespace Masterplan.Server.Formats;

/// <summary>Gives the rows that earlier releases wrote the shape of format 11, so that no other code knows an older one.</summary>
internal static class Format11
{
    public static CodeMigration Migration { get; } = new(ClusterFormat11.Number, connection =>
    {
        var tables = new MigratedTables(connection);
        ClusterFormat11.Migrate(tables);
        Format11Incidents.FillCauses(tables);
        Format11Workflows.MarkShipped(tables);
        Format11Requests.WriteReceipts(tables);
    });
}
