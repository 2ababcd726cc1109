using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Checks the settings of components and pools. Only the programs know their flags, and they are asked before a change.</summary>
internal static partial class SettingsRules
{
    /// <summary>A node's /24 has no more addresses for pods.</summary>
    private const int MostPods = 253;

    private const string Owned = "Masterplan owns";

    /// <summary>The scheduler ignores these if it has a configuration file.</summary>
    private static readonly string[] InSchedulerConfig =
        ["profiling", "contention-profiling", "kube-api-burst", "kube-api-qps", "kube-api-content-type"];

    private static readonly Dictionary<string, string> Alternatives = new(StringComparer.Ordinal)
    {
        ["oidc-issuer-url"] = "Use access.oidc.issuer.",
        ["oidc-client-id"] = "Use access.oidc.clientId.",
        ["oidc-ca-file"] = "Use access.oidc.certificateAuthority.",
        ["oidc-username-claim"] = "Use access.oidc.usernameClaim.",
        ["oidc-groups-claim"] = "Use access.oidc.groupsClaim.",
        ["oidc-username-prefix"] = "Leave it out. The prefix is always 'oidc:', so name users as oidc:NAME in your role bindings.",
        ["oidc-groups-prefix"] = "Leave it out. The prefix is always 'oidc:', so name groups as oidc:GROUP in your role bindings.",
        ["oidc-signing-algs"] = "Leave it out. The API servers accept the RS, PS and ES algorithms.",
        ["oidc-required-claim"] = "No field can require a claim. Leave it out, and bind roles only to the groups that need them.",
        ["authentication-config"] = "Leave it out. Masterplan writes that file for the one provider in access.oidc.",
        ["service-account-issuer"] = "Use kubernetes.serviceAccountIssuers.",
        ["admission-control-config-file"] = "Leave it out. Only Pod Security can be configured, with kubernetes.podSecurity.",
        ["service-cluster-ip-range"] = "Use kubernetes.serviceCidr.",
        ["cluster-cidr"] = "Use network.podCidr.",
        ["secure-port"] = "Leave it out. kubernetes.apiPort sets the port of the API servers.",
        ["clusterDomain"] = "Use kubernetes.clusterDomain.",
        ["registerWithTaints"] = "Use the pool's taints.",
    };

    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        var kubernetes = spec.Kubernetes;
        return
        [
            .. OfComponent("kubernetes.apiServer", kubernetes.ApiServer, OwnedSettings.ApiServer),
            .. OfComponent("kubernetes.controllerManager", kubernetes.ControllerManager, OwnedSettings.ControllerManager),
            .. OfComponent("kubernetes.scheduler", kubernetes.Scheduler, OwnedSettings.Scheduler),
            .. OfComponent("kubernetes.kubeProxy", kubernetes.KubeProxy, OwnedSettings.KubeProxy),
            .. OfScheduler(kubernetes.Scheduler),
            .. OfKubeProxy(kubernetes.KubeProxy),
            .. spec.Pools().SelectMany(pool => OfPool(pool.Path, pool.Pool)),
            .. spec.Pools().SelectMany(pool => Clashes(FilesOn(spec, pool.Path, pool.Pool))).Distinct(),
        ];
    }

    public static bool IsSysctl(string name, string value) => SysctlName().IsMatch(name) && SysctlValue().IsMatch(value);

    private static IEnumerable<ConfigurationFault> OfComponent(string path, ComponentSpec component, IReadOnlyList<string> owned)
    {
        foreach (var name in component.Flags.Keys)
        {
            var entry = $"{path}.flags['{name}']";
            if (!FlagName().IsMatch(name))
                yield return new(entry, $"'{name}' is not a flag's name. Write the name and its value as in event-ttl: 2h.");
            else if (name == "feature-gates")
                yield return new(entry, $"Write feature gates into {path}.featureGates.");
            else if (owned.Has(name))
                yield return new(entry, $"{Owned} the flag --{name}. {Alternative(name)}");
        }

        foreach (var (name, value) in component.FeatureGates)
        {
            if (!GateName().IsMatch(name))
                yield return new($"{path}.featureGates['{name}']", $"'{name}' is not a feature gate's name; one is HPAScaleToZero.");
            else if (value is not ("true" or "false"))
                yield return new($"{path}.featureGates['{name}']", $"Expected true or false, found '{value}'.");
        }

        foreach (var fault in OfFiles(path, component.Files))
            yield return fault;
    }

    private static string Alternative(string name) => Alternatives.GetValueOrDefault(name, "Leave it out.");

    private static IEnumerable<ConfigurationFault> OfScheduler(ComponentSpec scheduler) =>
        from name in scheduler.Flags.Keys.Intersect(InSchedulerConfig)
        where scheduler.Flags.ContainsKey("config")
        select new ConfigurationFault($"kubernetes.scheduler.flags['{name}']",
            "The scheduler ignores this flag when it has --config. Set the field in that file.");

    private static IEnumerable<ConfigurationFault> OfKubeProxy(ComponentSpec proxy)
    {
        var known = KubeProxyFlags.Fields.Keys.Concat(KubeProxyFlags.OfLog).Order(StringComparer.Ordinal).ToList();
        foreach (var (name, value) in proxy.Flags)
        {
            var entry = $"kubernetes.kubeProxy.flags['{name}']";
            if (KubeProxyFlags.Fields.TryGetValue(name, out var field) && field.Read(value) is null)
                yield return new(entry, $"Expected {(field.Read("1") is null ? "true or false" : "a whole number")}, found '{value}'.");
            else if (!known.Contains(name) && FlagName().IsMatch(name) && name != "feature-gates" && !OwnedSettings.KubeProxy.Has(name))
                yield return new(entry, $"kube-proxy would ignore --{name}. These flags apply: {string.Join(", ", known)}.");
        }
    }

    private static IEnumerable<ConfigurationFault> OfPool(string path, NodePoolSpec pool)
    {
        var kubelet = pool.Kubelet.ToJson();
        foreach (var name in kubelet.Select(field => field.Key).Where(OwnedSettings.Kubelet.Has))
            yield return new($"{path}.kubelet.{name}", $"{Owned} the kubelet's field {name}. {Alternative(name)}");
        if (kubelet["maxPods"] is JsonValue pods && pods.TryGetValue(out long count) && count > MostPods)
            yield return new($"{path}.kubelet.maxPods", $"A node has addresses for {MostPods} pods, and {count} are more.");
        foreach (var (name, value) in pool.Sysctls)
        {
            var entry = $"{path}.sysctls['{name}']";
            if (!SysctlName().IsMatch(name))
                yield return new(entry, $"'{name}' is not a sysctl's name; one is vm.max_map_count.");
            else if (OwnedSettings.Sysctls.Has(name))
                yield return new(entry, $"{Owned} the sysctl {name}. Leave it out.");
            else if (!SysctlValue().IsMatch(value))
                yield return new(entry, $"'{value}' is not a sysctl's value: use printable ASCII, without spaces at its ends.");
        }

        foreach (var (index, name) in pool.KernelModules.Index().Where(module => !ModuleName().IsMatch(module.Item)))
            yield return new($"{path}.kernelModules[{index}]", $"'{name}' is not a kernel module's name; one is iscsi_tcp.");
        foreach (var fault in OfFiles(path, pool.Files))
            yield return fault;
    }

    private static IEnumerable<ConfigurationFault> OfFiles(string owner, IReadOnlyList<FileSpec> files)
    {
        foreach (var (index, file) in files.Index())
        {
            var path = $"{owner}.files[{index}]";
            if (!FilePath().IsMatch(file.Path))
                yield return new($"{path}.path", $"'{file.Path}' is not the path of a file below /etc, /opt, /srv or /var. "
                    + "Use letters, digits and the characters _.@+- in its names.");
            else if (OwnedSettings.HasPath(file.Path))
                yield return new($"{path}.path", $"{Owned} the path {file.Path}. Choose another, as in /etc/kubernetes/custom/.");
            else if (files.Take(index).Any(earlier => earlier.Path == file.Path))
                yield return new($"{path}.path", $"'{file.Path}' is listed twice.");
            if (!FileMode().IsMatch(file.Mode))
                yield return new($"{path}.mode", $"'{file.Mode}' is not a file's mode. Write it in octal, as in 0644.");
        }
    }

    private static List<ListedFile> FilesOn(ClusterSpec spec, string path, NodePoolSpec pool)
    {
        var kubernetes = spec.Kubernetes;
        List<(string Owner, IReadOnlyList<FileSpec> Files)> lists = [("kubernetes.kubeProxy", kubernetes.KubeProxy.Files)];
        if (pool is not WorkersSpec)
        {
            lists.Add(("kubernetes.apiServer", kubernetes.ApiServer.Files));
            lists.Add(("kubernetes.controllerManager", kubernetes.ControllerManager.Files));
            lists.Add(("kubernetes.scheduler", kubernetes.Scheduler.Files));
        }

        lists.Add((path, pool.Files));
        return [.. lists.SelectMany(list => list.Files.Select((file, index) => new ListedFile(list.Owner, index, file)))];
    }

    /// <summary>Several components may name the same file, if they agree on it.</summary>
    private static IEnumerable<ConfigurationFault> Clashes(List<ListedFile> files)
    {
        foreach (var (owner, index, file) in files)
        {
            var path = $"{owner}.files[{index}].path";
            var above = files.Find(other => file.Path.StartsWith($"{other.File.Path}/", StringComparison.Ordinal));
            if (files.Find(other => other.File.Path == file.Path) is { } first && first.Owner != owner && first.File != file)
                yield return new(path, $"{first.Owner}.files has '{file.Path}' too, with another content or mode.");
            else if (above is { File.Path: [_, ..] })
                yield return new(path, $"'{above.File.Path}' cannot be a file and a folder.");
        }
    }

    [GeneratedRegex(@"\A[a-z][a-z0-9-]{0,99}\z")]
    private static partial Regex FlagName();

    [GeneratedRegex(@"\A[A-Z][A-Za-z0-9]{0,99}\z")]
    private static partial Regex GateName();

    [GeneratedRegex(@"\A[a-z][a-z0-9_]*(\.[A-Za-z0-9_-]+)+\z")]
    private static partial Regex SysctlName();

    [GeneratedRegex(@"\A[!-~]([ -~]*[!-~])?\z")]
    private static partial Regex SysctlValue();

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9_-]{0,63}\z")]
    private static partial Regex ModuleName();

    [GeneratedRegex(@"\A/(etc|opt|srv|var)(/\.?[A-Za-z0-9_@+-][A-Za-z0-9_.@+-]{0,127}){1,16}\z")]
    private static partial Regex FilePath();

    [GeneratedRegex(@"\A0[0-7]{3}\z")]
    private static partial Regex FileMode();

    private sealed record ListedFile(string Owner, int Index, FileSpec File);
}
