using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Migrations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Server.Formats;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Formats;

public sealed class Format11Tests
{
    [Theory]
    [InlineData(null, "Masterplan.Activities.Nodes.NodeException", "Its address is unknown: its instance was not launched.", "not-launched")]
    [InlineData(null, "Masterplan.Activities.Steps.NotInTimeException", "it is full (NOSPACE)", "etcd-full")]
    [InlineData("other", "Masterplan.Activities.Gates.GateException", "", "gate-fails")]
    [InlineData("other", "Some.Later.Namespace.GateException", "", "gate-fails")]
    [InlineData("master-away", "Masterplan.Activities.Steps.NotInTimeException", "", "master-away")]
    [InlineData("step-input:Node", "Masterplan.Activities.Steps.ConfigurationException", "", "step-input")]
    [InlineData("spec:", "Masterplan.Activities.Steps.ConfigurationException", "", "spec")]
    public async Task An_incident_of_an_earlier_release_gets_its_cause(string? stored, string fault, string message, string cause)
    {
        await using var connection = new Microsoft.Data.Sqlite.SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync(TestContext.Current.CancellationToken);
        var tables = new MigratedTables(connection);
        tables.Execute("CREATE TABLE Incidents (Id, Cause, Message, ExceptionType, ActivityType)");
        tables.Execute("INSERT INTO Incidents VALUES ('i', @p0, @p1, @p2, '')", (object?)stored ?? DBNull.Value, message, fault);

        Format11Incidents.FillCauses(tables);

        tables.Read("SELECT Cause FROM Incidents", row => Causes.Read(row.GetString(0), null).Code).ShouldBe([cause]);
    }

    /// <summary>For rows that a test has written in an old shape.</summary>
    internal static async Task MigrateAsync(IServiceProvider services)
    {
        await using var database = await services.GetRequiredService<IDbContextFactory<ClusterDatabase>>().CreateDbContextAsync();
        await database.Database.OpenConnectionAsync();
        Format11.Migration.Run(database.Database.GetDbConnection());
    }
}
