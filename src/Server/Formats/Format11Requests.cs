using Masterplan.Activities.Migrations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Json;
using Masterplan.Server.Api;

namespace Masterplan.Server.Formats;

/// <summary>Releases up to 0.6.0 stored the idempotency key of a request only in its run, as "WORKFLOW KEY".</summary>
internal static class Format11Requests
{
    private const string Runs = """
        SELECT i.Id, i.DefinitionId, i.IdempotencyKey, i.CreatedAt, p.Json
        FROM Instances i JOIN InstanceParts p ON p.InstanceId = i.Id AND p.Key = 'i'
        WHERE substr(i.IdempotencyKey, 1, length(i.DefinitionId) + 1) = i.DefinitionId || ' '
        """;

    private const string Rename = """
        UPDATE Instances SET IdempotencyKey = @p1 WHERE Id = @p0 AND NOT EXISTS (SELECT 1 FROM Instances WHERE IdempotencyKey = @p1)
        """;

    private const string AddReceipt = $"""
        INSERT INTO Claims (Cluster, Kind, Subject, Json) VALUES ('', '{Receipts.Kind}', @p0, @p1) ON CONFLICT DO NOTHING
        """;

    public static void WriteReceipts(MigratedTables tables)
    {
        var runs = tables.Read(Runs, row => (
            Id: row.GetString(0),
            Workflow: row.GetString(1),
            Key: row.GetString(2)[(row.GetString(1).Length + 1)..],
            At: new DateTimeOffset(row.GetInt64(3), TimeSpan.Zero),
            Input: JsonNode.Parse(row.GetString(4))));
        foreach (var run in runs)
        {
            // Masterplan's own keys have the same form, but no request.
            if (run.Input?[HttpRequestData.InputKey] is not { } request)
                continue;

            var key = KeyOf(run.Workflow, run.Key, RuntimeJson.Deserialize<HttpRequestData>(request.ToJsonString())!);
            var receipt = new Receipt([run.Id], run.Input[RunInput.ClusterName]?.ToString());
            var entry = new Receipts.Entry(key.Name, key.Fingerprint, run.At, Guid.Empty) { Receipt = receipt };
            tables.Execute(Rename, run.Id, key.Name);
            tables.Execute(AddReceipt, key.Name, JsonSerializer.Serialize(entry));
        }
    }

    /// <summary>A signature is not stored. It has made the key if the other headers lead to another one.</summary>
    private static RequestKey KeyOf(string workflow, string key, HttpRequestData request)
    {
        var headers = new HeaderDictionary();
        foreach (var (name, value) in request.Headers)
            headers[name] = value;

        var call = new WebhookCall(request, headers);
        var isOfSender = call.IsOfKnownSender && key.Length == 64 && key.All(char.IsAsciiHexDigitLower);
        if (isOfSender && (call.IdentifiesItself || call.Identity(readsAlerts: false) != key))
            return EndpointKeys.OfDelivery(workflow, key);

        return EndpointKeys.OfStart(workflow, key, request);
    }
}
