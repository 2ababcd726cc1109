namespace Masterplan.Host.Clusters;

internal static class ClusterWorkflows
{
    public const string Cluster = "Cluster";
    public const string Webhook = "Webhook";
    public const string Spec = "Spec";
    public const string AdoptDefaults = "AdoptDefaults";
    public const string StartEmpty = "StartEmpty";
    public const string DeleteVolumes = "DeleteVolumes";
    public const string Version = "Version";
    public const string Workers = "Workers";
    public const string Pool = "Pool";
    public const string Nodes = "Nodes";
    public const string Node = "Node";
    public const string Backup = "Backup";
    public const string IgnoreWindows = "IgnoreWindows";

    private static readonly ClusterWorkflow[] All =
    [
        new("cluster-bootstrap", [Cluster], checks => checks.BootstrapAsync())
        {
            Distinct = [AdoptDefaults, StartEmpty],
            Later = [AdoptDefaults, StartEmpty],
        },
        new("worker-add", [Cluster, Workers], checks => checks.WorkerAddAsync()) { Distinct = [Pool], Later = [Pool] },
        new("worker-remove", [Cluster], checks => checks.WorkerRemoveAsync()) { Distinct = [Workers, Pool, Nodes], Later = [Pool, Nodes] },
        new("cluster-upgrade", [Cluster, Version], checks => checks.UpgradeAsync()),
        new("os-maintenance", [Cluster], checks => checks.MaintenanceAsync()) { ServesAll = true },
        new("master-replace", [Cluster, Node], checks => checks.MasterReplaceAsync()),
        new("certificate-renewal", [Cluster], checks => checks.KnownAsync()) { ServesAll = true },
        new("encryption-key-rotation", [Cluster], checks => checks.KnownAsync()),
        new("cluster-backup", [Cluster], checks => checks.KnownAsync()) { ServesAll = true },
        new("etcd-compaction", [Cluster], checks => checks.KnownAsync()),
        new("cluster-restore", [Cluster, Backup], checks => checks.RestoreAsync()),
        new("cluster-teardown", [Cluster], checks => checks.KnownAsync()) { Later = [DeleteVolumes] },
    ];

    /// <summary>Shown before every restore.</summary>
    public static IReadOnlyList<string> EffectsOfRestore { get; } =
    [
        "Nothing can be changed for up to a minute.",
        "Pods that were created or replaced since the backup are stopped, and those of the backup start again. "
            + "Their Services may be unavailable for a minute or more.",
        "Admission webhooks that could block the restore fail open until their backend is ready.",
    ];

    /// <summary><see cref="RunConflicts"/> says which of them run side by side.</summary>
    public static IReadOnlyList<string> DefinitionIds { get; } = [.. All.Select(workflow => workflow.DefinitionId)];

    public static ClusterWorkflow? Find(string definitionId) => Array.Find(All, workflow => workflow.DefinitionId == definitionId);
}

internal sealed record ClusterWorkflow(string DefinitionId, IReadOnlyList<string> Required, Func<ClusterChecks, Task> CheckAsync)
{
    /// <summary>Without a cluster, a run serves all of them, as schedules start it.</summary>
    public bool ServesAll { get; init; }

    /// <summary>Optional inputs by which two runs differ, as they do by required ones.</summary>
    public IReadOnlyList<string> Distinct { get; init; } = [];

    /// <summary>Optional inputs that the workflow did not have in every release, so that an edited version may lack them.</summary>
    public IReadOnlyList<string> Later { get; init; } = [];

    /// <summary>Whether a later input asks for more than the workflow does without it.</summary>
    public static bool Matters(string input, object? value)
    {
        var text = value?.ToString() ?? "";
        return input switch
        {
            ClusterWorkflows.Pool => ClusterPlan.PoolName(text) != ClusterPlan.PoolName(null),
            ClusterWorkflows.DeleteVolumes or ClusterWorkflows.AdoptDefaults or ClusterWorkflows.StartEmpty =>
                text.Length > 0 && !text.Equals(bool.FalseString, StringComparison.OrdinalIgnoreCase),
            _ => text.Length > 0,
        };
    }

    public ConfigurationFault Lacks(string input) => new(RunInputReader.Path(input),
        $"The published version of '{DefinitionId}' does not have this input. Add it in Studio, or take the shipped version.");
}

internal static class RunInputReader
{
    private const string Subject = "The request";

    /// <summary>Runs pass it to their child runs; requests do not.</summary>
    private const string PartOf = "Run";

    public static IEnumerable<JsonObject> Offered(JsonArray? declared) =>
        (declared ?? []).OfType<JsonObject>().Where(input => (string?)input["name"] != PartOf);

    public static RunInput Read(ClusterWorkflow workflow, JsonArray? declared, object? content)
    {
        var types = Offered(declared)
            .ToDictionary(input => (string)input["name"]!, input => (string?)input["type"] ?? "Object", StringComparer.OrdinalIgnoreCase);
        var names = types.Keys.ToDictionary(name => name, StringComparer.OrdinalIgnoreCase);
        var faults = new List<ConfigurationFault>();
        var values = new Dictionary<string, object?>(StringComparer.Ordinal);
        foreach (var (member, value) in Members(content))
        {
            var later = workflow.Later.FirstOrDefault(input => input.Equals(member, StringComparison.OrdinalIgnoreCase));
            if (later is not null && !names.ContainsKey(later))
            {
                if (ClusterWorkflow.Matters(later, value))
                    faults.Add(workflow.Lacks(later));
            }
            else if (!names.TryGetValue(member, out var name))
                faults.Add(new(member,
                    $"There is no such input; '{workflow.DefinitionId}' has {string.Join(", ", names.Keys.Select(Path))}."));
            else if (value is null)
                continue; // Null counts as not given.
            else if (TryConvert(types[name], value, out var converted))
                values[name] = converted;
            else
                faults.Add(new(Path(name), $"{value.ToJsonString()} is not {Expected(types[name])}."));
        }

        faults.AddRange(workflow.Required.Where(name => !values.ContainsKey(name) && faults.TrueForAll(fault => fault.Path != Path(name)))
            .Select(name => new ConfigurationFault(Path(name), "It is missing.")));
        return faults.Count == 0 ? new RunInput(values) : throw new ConfigurationException(Subject, faults);
    }

    private static string Expected(string type) => type switch { "Int32" => "a whole number", "Boolean" => "true or false", _ => "text" };

    public static string Path(string input) => JsonNamingPolicy.CamelCase.ConvertName(input);

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Members(object? content) => content switch
    {
        null => [],
        JsonObject json => Members(json),
        IReadOnlyDictionary<string, string> form =>
            form.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)JsonValue.Create(pair.Value))),
        _ => throw new ConfigurationException(Subject, "",
            "Its body is not a JSON object. Send Content-Type: application/json and, as an example, {\"cluster\": \"demo\"}."),
    };

    /// <summary>The parser accepts a repeated name, which throws when the object is first read.</summary>
    private static KeyValuePair<string, JsonNode?>[] Members(JsonObject json)
    {
        try
        {
            return [.. json];
        }
        catch (ArgumentException)
        {
            throw new ConfigurationException(Subject, "", "Its body names an input twice. Remove one of them.");
        }
    }

    /// <summary>An object for a text input stays JSON, which is YAML too.</summary>
    private static bool TryConvert(string type, JsonNode value, out object? converted)
    {
        converted = value switch
        {
            JsonValue scalar when type == "Boolean" => bool.TryParse(scalar.ToString(), out var flag) ? flag : null,
            JsonValue scalar when type == "Int32" =>
                scalar.TryGetValue<int>(out var number) || int.TryParse(scalar.ToString(), out number) ? number : null,
            JsonValue scalar => scalar.GetValueKind() == JsonValueKind.String ? scalar.ToString() : null,
            JsonObject when type is not ("Int32" or "Boolean") => value.ToJsonString(),
            _ => null,
        };
        return converted is not null;
    }
}

internal sealed class RunInput(IDictionary<string, object?> values)
{
    public IDictionary<string, object?> Values { get; } = values;

    public static RunInput Of(WorkflowInstance run) => new(new Dictionary<string, object?>(run.Input));

    public static RunInput Of(string cluster, params IEnumerable<(string Name, object? Value)> more) =>
        new(more.Prepend((ClusterWorkflows.Cluster, cluster)).ToDictionary());

    public string Text(string name) =>
        Convert.ToString(Values.TryGetValue(name, out var value) ? value : null, CultureInfo.InvariantCulture) ?? "";

    public bool Flag(string name) => bool.TryParse(Text(name), out var flag) && flag;

    /// <summary>For the input of worker-remove.</summary>
    public IReadOnlyList<string> LeavingWorkers(ClusterPlan plan) =>
        [.. WorkerRemoval.Surplus(plan, Number(ClusterWorkflows.Workers), Text(ClusterWorkflows.Pool), Text(ClusterWorkflows.Nodes))];

    public int? Number(string name) =>
        int.TryParse(Text(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
