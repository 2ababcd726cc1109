using System.Text.Json.Serialization;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health;

/// <summary>The released JSON of conditions, in the output Health and in the stored result of Jobs.</summary>
internal sealed class HealthJson : JsonConverter<IReadOnlyList<Condition>>
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerOptions.Web)
    {
        Converters = { new HealthJson() },
    };

    public static string Of(Baseline health) =>
        JsonSerializer.Serialize(new { health.Problems, health.Workloads, HasControls = true }, Options);

    /// <summary>Null for an empty string.</summary>
    public static Baseline? Parse(string? text, string input)
    {
        if (string.IsNullOrWhiteSpace(text))
            return null;
        try
        {
            if (JsonSerializer.Deserialize<Baseline>(text, Options) is { Problems: not null } health)
                return WithoutDoubtfulProblems(health, JsonNode.Parse(text)!);
        }
        catch (JsonException)
        {
            // The fault below says what is expected.
        }

        throw new ConfigurationException("The step", input, "It is not the output Health of an earlier step 'Check health'.");
    }

    /// <summary>
    /// The probe of release 0.4.0 had no controls, and found a fault in these parts on every node, because Flatcar's bash has no /dev/tcp.
    /// </summary>
    public static Baseline WithoutDoubtfulProblems(Baseline health, JsonNode stored)
    {
        if (stored.Deserialize<Probe>(Options)!.HasControls)
            return health;

        return health with { Problems = [.. health.Problems.Where(problem => !IsDoubtful(problem))] };

        static bool IsDoubtful(Condition problem) =>
            problem.Key.Split('/') is ["traffic", TrafficParts.PodNetwork or TrafficParts.KubeProxy, ..];
    }

    public override IReadOnlyList<Condition> Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var items = JsonSerializer.Deserialize<JsonObject?[]>(ref reader, JsonSerializerOptions.Web)!;
        return Array.ConvertAll(items, item => new Condition($"{item?["key"] ?? throw new JsonException()}", "")
        {
            State = item["isMissingData"].Deserialize<bool?>() == true ? ConditionState.Unknown : ConditionState.False,
            Cause = $"{item["text"]}",
            Available = item["available"].Deserialize<long?>(),
        });
    }

    public override void Write(Utf8JsonWriter writer, IReadOnlyList<Condition> value, JsonSerializerOptions options)
    {
        var items = value.Select(one => new { one.Key, Text = one.Cause, IsMissingData = one.IsUnknown, one.Available });
        JsonSerializer.Serialize(writer, items, options);
    }

    private sealed record Probe(bool HasControls);
}
