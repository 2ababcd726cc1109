using System.Reflection;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// One value of a spec. The path has the index of a pool, as in workerPools[0].count. The key has its name, which survives a new order.
/// </summary>
internal sealed record SpecField(string Path, string Key, object Owner, PropertyInfo Member)
{
    public const string Pools = "workerPools";
    public const string Kubernetes = "kubernetes.version";

    public object Value => Member.GetValue(Owner)!;

    public string Text => Value switch
    {
        string text => text,
        bool flag => flag ? "true" : "false",
        IEnumerable<string> items => $"[{string.Join(", ", items)}]",
        IEnumerable<int> numbers => $"[{string.Join(", ", numbers)}]",
        IReadOnlyDictionary<string, string> map => "{" + string.Join(", ", map.Select(pair => $"{pair.Key}: {pair.Value}")) + "}",
        IReadOnlyList<SpecItem> => JsonSerializer.Serialize(Value),
        var other => $"{other}",
    };

    /// <summary>The fields of a list's items, or else this one.</summary>
    public IEnumerable<SpecField> Parts => Value is IReadOnlyList<SpecItem> items ? items.SelectMany(PartsOf) : [this];

    /// <summary>The same for all pools, as in workerPools[].count.</summary>
    public string KeyOfDefault => Path.IndexOf(']', StringComparison.Ordinal) is > 0 and var end ? $"{Pools}[{Path[end..]}" : Path;

    public bool IsImage => Owner is ImagesSpec;

    /// <summary>Selects software. Such a field keeps its value when a spec stops naming it.</summary>
    public bool IsVersion => IsImage || Member.Name.EndsWith("Version", StringComparison.Ordinal);

    public OnChangeAttribute OnChange => Member.GetCustomAttribute<OnChangeAttribute>()
        ?? throw new InvalidOperationException($"The field {Path} has no attribute [OnChange].");

    public bool IsFixed => OnChange.Effect == ChangeEffect.Fixed;

    /// <summary>Leaves out the names of the cluster and its pools, which have no default.</summary>
    public static List<SpecField> AllOf(ClusterSpec spec)
    {
        var fields = new List<SpecField>();
        Collect(spec, "", "", fields);
        return fields;
    }

    /// <summary>The fields of <see cref="AllOf"/> in the same order, with the defaults of this release.</summary>
    public static List<SpecField> DefaultsOf(ClusterSpec spec) => AllOf(new()
    {
        WorkerPools = [.. spec.WorkerPools.Select(pool => new WorkerPoolSpec { Name = pool.Name })],
        Network = new() { Encryption = spec.Network.DefaultEncryption() },
    });

    /// <summary>Like <see cref="DefaultsOf"/>, with the values that an existing cluster can move to.</summary>
    public static List<SpecField> OffersFor(ClusterSpec spec)
    {
        var offers = DefaultsOf(spec);
        if (spec.AddOns.Runs(IngressRules.Traefik) && spec.Images.Traefik.Contains(":v3.7.", StringComparison.Ordinal))
            offers.Single(field => field.Path == "images.traefik").Set(Pins.EarlierTraefik);
        return offers;
    }

    /// <summary>False for the versions and images of parts that the cluster does not have.</summary>
    public bool IsUsedBy(ClusterSpec spec)
    {
        if (Member.Name is nameof(NetworkSpec.FlannelVersion) or nameof(NetworkSpec.FlannelCniPluginVersion))
            return spec.Network.IsFlannel();
        if (Member.Name == nameof(ClusterSpec.HelmVersion))
            return spec.Charts.Count > 0;
        if (!IsImage)
            return true;
        var addOns = AddOnCatalog.All.Where(addOn => addOn.Images.Contains(Path)).ToList();
        return addOns.Count == 0 || addOns.Exists(addOn => addOn.IsWanted(spec));
    }

    /// <summary>Only for a spec that is still being read.</summary>
    public void Set(object value) => Member.SetValue(Owner, value);

    /// <summary>Converts a stored value to this field's type.</summary>
    public object Read(JsonElement stored) => Value switch
    {
        string => stored.GetString() ?? "",
        int => stored.GetInt32(),
        bool => stored.GetBoolean(),
        IEnumerable<string> => stored.EnumerateArray().Select(item => item.GetString() ?? "").ToList(),
        IEnumerable<int> => stored.EnumerateArray().Select(item => item.GetInt32()).ToList(),
        SpecTree or IReadOnlyList<SpecItem> => stored.Deserialize(Member.PropertyType) ?? Value,
        _ => stored.EnumerateObject().ToDictionary(pair => pair.Name, pair => pair.Value.GetString() ?? "", StringComparer.Ordinal),
    };

    private IEnumerable<SpecField> PartsOf(SpecItem item, int index)
    {
        var fields = new List<SpecField>();
        Collect(item, $"{Path}[{index}].", $"{Key}[{item.Identity()}].", fields);
        return fields.SelectMany(field => field.Parts);
    }

    private static void Collect(object owner, string path, string key, List<SpecField> fields)
    {
        foreach (var member in ClusterSpecSchema.Members(owner.GetType()))
        {
            var name = SpecBinder.CamelCase(member);
            if (ClusterSpecSchema.IsSpec(member.PropertyType))
                Collect(member.GetValue(owner)!, $"{path}{name}.", $"{key}{name}.", fields);
            else if (owner is ClusterSpec spec && name == Pools)
                foreach (var (index, pool) in spec.WorkerPools.Index())
                    Collect(pool, $"{Pools}[{index}].", $"{Pools}[{pool.Name}].", fields);
            else if (name != "name" || owner is not (ClusterSpec or WorkerPoolSpec))
                fields.Add(new(path + name, key + name, owner, member));
        }
    }
}
