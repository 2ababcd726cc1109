using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Records.Migrations;
using Masterplan.Activities.Health;

namespace Masterplan.Activities.Migrations;

/// <summary>Gives the records of clusters that earlier releases wrote the shape of format 11.</summary>
internal static class ClusterFormat11
{
    public const int Number = 11;

    public static void Migrate(MigratedTables tables)
    {
        FillChanges(tables);
        TranslateSpecs(tables);
        CleanBaselines(tables);
    }

    private static void FillChanges(MigratedTables tables)
    {
        var changes = tables.Read(
            "SELECT Id, Kind, What FROM Changes WHERE Data = ''",
            row => (Id: row.GetInt64(0), Kind: ChangeLog.KindOf(row.GetString(1)), What: row.GetString(2)));
        foreach (var (id, kind, what) in changes)
            tables.Execute("UPDATE Changes SET Data = @p1 WHERE Id = @p0", id, ChangeSentences.Read(kind, what).ToJson());
    }

    private static void TranslateSpecs(MigratedTables tables)
    {
        var clusters = tables.Read(
            "SELECT Name, SpecYaml, Resolved FROM Clusters",
            row => (Name: row.GetString(0), Spec: EarlierSpecText.Migrate(row.GetString(1), row.GetValue(2) as string)));
        foreach (var (name, spec) in clusters)
            tables.Execute("UPDATE Clusters SET SpecYaml = @p1, Resolved = @p2 WHERE Name = @p0", name, spec.Yaml, spec.Resolved);
    }

    private static void CleanBaselines(MigratedTables tables)
    {
        var documents = tables.Read(
            "SELECT Name, Json FROM Documents WHERE Name LIKE 'baselines/%'",
            row => (Name: row.GetString(0), Json: JsonNode.Parse(row.GetString(1))!));
        foreach (var (name, json) in documents)
        {
            var baseline = HealthJson.WithoutDoubtfulProblems(json.Deserialize<Baseline>()!, json);
            tables.Execute("UPDATE Documents SET Json = @p1 WHERE Name = @p0", name, JsonSerializer.Serialize(baseline));
        }
    }
}
