using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;

namespace Masterplan.Rehearsal.Cloud.Requests;

/// <summary>Fails the same calls in every run, and each at most twice, which is less often than a client repeats a read.</summary>
internal sealed class ApiFaults(FaultPlan faults, CloudState state)
{
    private const double Chance = 0.2;
    private const int AtMost = 2;
    private static readonly int[] ServerErrors = [500, 502, 503, 504];

    public ApiFault? Before(Call call)
    {
        var subject = Subject(call);
        if (faults.Strikes(FaultNames.ConnectionReset, subject, Chance, AtMost))
            return new(0, null);
        if (faults.Strikes(FaultNames.Api429, subject, Chance, AtMost))
            return new(429, faults.Roll("retry-after", subject, 1) < 0.5 ? 2 : null);
        if (faults.Strikes(FaultNames.Api5xx, subject, Chance, AtMost))
            return new(ServerErrors[(int)(faults.Roll("status", subject, 1) * ServerErrors.Length)], null);
        return null;
    }

    public bool LosesAnswer(Call call) => call.IsMutation && faults.Strikes(FaultNames.LostResponse, Subject(call), Chance, AtMost);

    public JsonNode HideLabels(JsonNode answer)
    {
        if (faults.IsOn(FaultNames.LostLabels))
            foreach (var one in answer.AsObject().Select(member => member.Value).OfType<JsonArray>().SelectMany(list => list).Append(answer)
                .OfType<JsonObject>())
                one.Remove("labels");
        return answer;
    }

    private string Subject(Call call)
    {
        var names = call.Ids.Select(id => Name(call.Kind, id));
        var made = call is { Method: "POST", Body: var body } && body.Has("name") ? body.Text("name", int.MaxValue) : "";
        return $"{call.Pattern} {string.Join(' ', names)}{made}";
    }

    private string Name(string kind, string id) => kind switch
    {
        "instance" => state.Instances.Find(id)?.Name,
        "security-group" => state.SecurityGroups.Find(id)?.Name,
        "anti-affinity-group" => state.AntiAffinityGroups.Find(id)?.Name,
        "elastic-ip" => state.ElasticIps.Find(id)?.Description,
        "template" => state.Templates.Find(id)?.Name,
        "block-storage" => state.Volumes.Find(id)?.Name,
        "iam-role" => state.IamRoles.Find(id)?.Name,
        "api-key" => state.ApiKeys.Find(id)?.Name,
        "operation" => state.Operations.Find(id) is { } o ? $"{o.Command} {o.Subject}" : null,
        "ssh-key" => id,
        _ => null,
    } ?? "";
}

/// <summary>Status 0 drops the connection. RetryAfter is in seconds.</summary>
internal sealed record ApiFault(int Status, int? RetryAfter);

/// <summary>Pattern is the method and path with ids replaced by stars, such as <c>PUT instance/*:start</c>.
/// Instances, elastic IPs, volumes and private templates are visible only in their zone.</summary>
internal sealed record Call(string Method, string Pattern, string Kind, IReadOnlyList<string> Ids, IQueryCollection Query, Body Body,
    string Zone)
{
    public bool IsSigned { get; init; }

    public bool IsMutation => Method != "GET";

    public Guid Id => IdAt(0);

    public static Call Parse(string method, string path, IQueryCollection query, ReadOnlyMemory<byte> body, string zone)
    {
        var parts = path.Trim('/').Split('/');
        var ids = new List<string>();
        for (var i = 1; i < parts.Length; i += 2)
        {
            var colon = parts[i].LastIndexOf(':');
            ids.Add(colon < 0 ? parts[i] : parts[i][..colon]);
            parts[i] = colon < 0 ? "*" : $"*{parts[i][colon..]}";
        }

        return new(method, $"{method} {string.Join('/', parts)}", parts[0], ids, query, Body.Parse(body), zone);
    }

    public bool Sees(string? zone) => Zones.Shows(Zone, zone);

    public Guid IdAt(int index) => Guid.TryParse(Ids[index], out var id) ? id : throw Refusal.NotFound(Kind);
}

internal static class Zones
{
    /// <summary>Format 0 had no zones, so its resources are visible in all.</summary>
    public const string Any = "";

    /// <summary>Only a signed request lists it, as Exoscale does with zones that not all organisations have.</summary>
    public const string Restricted = "es-mad-1";

    public static string First => All[0];

    public static IReadOnlyList<string> All { get; } = ["ch-gva-2", "ch-dk-2", "de-fra-1", "de-muc-1", "at-vie-1", "at-vie-2", "bg-sof-1",
        "hr-zag-1", Restricted];

    public static bool Shows(string zone, string? zoneOfResource) => zoneOfResource == zone || zoneOfResource == Any;

    public static string Find(string? name) => name is null ? First : All.Contains(name) ? name : throw Refusal.NotFound("Zone");
}
