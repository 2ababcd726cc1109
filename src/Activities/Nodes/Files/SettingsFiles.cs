using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

/// <summary>Renders the user's own settings. Without any, every file keeps its bytes.</summary>
internal static class SettingsFiles
{
    public const string Unit = "masterplan-settings.service";
    public const string Sysctls = "/etc/sysctl.d/95-masterplan.conf";

    /// <summary>Every node gets this file at its first boot.</summary>
    public const string BaseSysctls = "/etc/sysctl.d/90-kubernetes.conf";

    public const string BaseSysctlsText = """
        net.ipv4.ip_forward=1
        net.bridge.bridge-nf-call-iptables=1
        vm.overcommit_memory=1
        vm.panic_on_oom=0
        kernel.panic=10
        kernel.panic_on_oops=1

        """;

    private const string AdmissionPlugins = "enable-admission-plugins";

    public static IEnumerable<NodeFile> Render(NodeSettings settings)
    {
        foreach (var file in settings.AllFiles())
            yield return new(PathOf(file), Encoding.UTF8.GetBytes(file.Content), ConfigText.Word(file.Mode, file.Path));
        if (settings.Sysctls.Count > 0)
            yield return TextFile.Readable(Sysctls, string.Concat(settings.Sysctls.Select(SysctlLine)));
    }

    public static string PathOf(FileSpec file) => ConfigText.Word(file.Path, file.Path);

    /// <summary>systemd's own units only log a wrong name. This one fails, and loads the modules before their sysctls are set.</summary>
    public static IEnumerable<NodeUnit> Units(NodeSettings settings, IReadOnlyList<NodeFile> files)
    {
        var commands = settings.KernelModules.Select(module => $"ExecStart=/usr/sbin/modprobe -- {UnitText.Argument(module)}").ToList();
        if (settings.Sysctls.Count > 0)
            commands.Add($"ExecStart=/usr/sbin/sysctl -q -p {Sysctls}");
        if (commands.Count == 0)
            yield break;
        yield return new(Unit, TextFile.Readable($"{NodePaths.Units}/{Unit}",
            $"""
            # inputs {InputsHash.Of(files, Sysctls)}
            [Unit]
            Description=Kernel modules and sysctls of the pool
            Before={NodeUnits.Kubelet}

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            {string.Join('\n', commands)}

            [Install]
            WantedBy=multi-user.target

            """));
    }

    /// <summary>The user's flags and feature gates as a command line.</summary>
    public static IEnumerable<string> Arguments(ComponentSpec own)
    {
        foreach (var (name, value) in own.Flags.OrderBy(flag => flag.Key, StringComparer.Ordinal))
            yield return $"--{name}={value}";
        var gates = own.FeatureGates.Select(gate => $"{gate.Key}={gate.Value}").Order(StringComparer.Ordinal);
        if (own.FeatureGates.Count > 0)
            yield return $"--feature-gates={string.Join(',', gates)}";
    }

    /// <summary>A user's flag replaces ours, but admission plugins add up. In a pod's command, the kubelet reads $$ as $.</summary>
    public static IEnumerable<string> Merge(IEnumerable<string> flags, ComponentSpec own) =>
    [
        .. flags.Where(flag => flag[2..].Split('=')[0] is var name && (name == AdmissionPlugins || !own.Flags.ContainsKey(name))),
        .. Arguments(own).Select(argument => argument.Replace("$", "$$", StringComparison.Ordinal)),
    ];

    /// <summary>Merges as a JSON merge patch does: mappings by key, and null removes a field.</summary>
    public static string Merge(string yaml, JsonObject own)
    {
        if (own.Count == 0)
            return yaml;
        var merged = SpecTree.Read(SpecParser.Root(yaml, SpecLimits.OfStoredText)!, "", (_, _, _) => { }).ToJson();
        Patch(merged, own);
        return string.Concat(merged.Select(field => $"{YamlText.Scalar(field.Key)}: {Flow(field.Value)}\n"));
    }

    /// <summary>The fields of kube-proxy's configuration that stand for the user's flags and feature gates.</summary>
    public static JsonObject KubeProxyFields(ComponentSpec own)
    {
        var fields = new JsonObject();
        foreach (var (name, value) in own.Flags.Where(flag => !KubeProxyFlags.OfLog.Contains(flag.Key)))
        {
            var field = KubeProxyFlags.Fields.GetValueOrDefault(name);
            var node = field?.Read(value)
                ?? throw new ConfigurationException($"The file '{NodePaths.KubeProxyConfig}'", "", $"It cannot hold the flag --{name}.");
            var names = field.Path.Split('.');
            var owner = names.Length == 1 ? fields : fields[names[0]] ??= new JsonObject();
            owner[names[^1]] = node;
        }

        foreach (var (name, value) in own.FeatureGates)
            (fields["featureGates"] ??= new JsonObject())[name] = value == "true";
        return fields;
    }

    private static string SysctlLine(KeyValuePair<string, string> sysctl) => SettingsRules.IsSysctl(sysctl.Key, sysctl.Value)
        ? $"{sysctl.Key} = {sysctl.Value}\n"
        : throw new ConfigurationException($"The file '{Sysctls}'", "",
            $"It cannot hold {YamlText.DoubleQuoted(sysctl.Key)} with its value.");

    private static void Patch(JsonObject target, JsonObject patch)
    {
        foreach (var (name, value) in patch)
        {
            if (value is null)
                target.Remove(name);
            else if (value is JsonObject inner && target[name] is JsonObject known)
                Patch(known, inner);
            else
                target[name] = value.DeepClone();
        }
    }

    private static string Flow(JsonNode? node) => node switch
    {
        JsonObject fields => $"{{{string.Join(", ", fields.Select(field => $"{YamlText.Scalar(field.Key)}: {Flow(field.Value)}"))}}}",
        JsonArray items => $"[{string.Join(", ", items.Select(Flow))}]",
        JsonValue value when value.TryGetValue(out string? text) => YamlText.DoubleQuoted(text),
        _ => node?.ToJsonString() ?? "null",
    };

    /// <summary>The units that settings can break.</summary>
    internal static List<string> UnitsAtRisk(NodeConfiguration desired) =>
        [.. desired.Units.Select(unit => unit.Name).Intersect([Unit, NodeUnits.Kubelet])];
}
