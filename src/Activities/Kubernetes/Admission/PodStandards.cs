using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.Admission;

/// <summary>
/// The Pod Security Standards (kubernetes.io/docs/concepts/security/pod-security-standards).
/// A plan needs them for a cluster, a namespace or a level that does not exist yet.
/// </summary>
internal static class PodStandards
{
    private const string Label = "pod-security.kubernetes.io/enforce";

    private const string Capabilities = """
        AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID
        SYS_CHROOT
        """;

    private const string Sysctls = """
        kernel.shm_rmid_forced net.ipv4.ip_local_port_range net.ipv4.ip_unprivileged_port_start
        net.ipv4.tcp_syncookies net.ipv4.ping_group_range net.ipv4.ip_local_reserved_ports
        net.ipv4.tcp_keepalive_time net.ipv4.tcp_fin_timeout net.ipv4.tcp_keepalive_intvl
        net.ipv4.tcp_keepalive_probes net.ipv4.tcp_rmem net.ipv4.tcp_wmem
        """;

    private const string SeLinuxTypes = "container_t container_init_t container_kvm_t container_engine_t";
    private const string Profiles = "RuntimeDefault Localhost";

    private const string VolumeFields =
        "name configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret";

    private const string Containers = "containers|initContainers";

    /// <summary>Null if the pod is admitted. The namespace's object is null if it is missing.</summary>
    public static string? Refusal(
        PodSecuritySpec settings, string space, JsonNode? spaceObject, JsonNode? spec)
    {
        var labels = spaceObject.Fields("metadata.labels").FirstOrDefault() as JsonObject;
        var level = labels?[Label]?.ToString() ?? settings.Level;
        if (level == "privileged" || settings.AllExempt().Contains(space))
            return null;

        var rules = level == "baseline" ? Baseline(spec) : Baseline(spec).Concat(Restricted(spec));
        var broken = string.Join(", ", rules.Where(rule => !rule.Holds).Select(rule => rule.Name).Distinct());
        return broken.Length == 0 ? null : $"violates PodSecurity \"{level}:latest\": {broken}";
    }

    private static IEnumerable<(string Name, bool Holds)> Baseline(JsonNode? spec)
    {
        var hosts = spec.Fields($"{Containers}.livenessProbe|readinessProbe|startupProbe")
            .Concat(spec.Fields($"{Containers}.lifecycle.postStart|preStop"))
            .SelectMany(handler => handler.Strings("httpGet|tcpSocket.host"));

        yield return ("host namespaces", Only(spec.Strings("hostNetwork|hostPID|hostIPC"), "false"));
        yield return ("hostPath volumes", !spec.Fields("volumes.hostPath").Any());
        yield return ("hostPort", Only(spec.Strings($"{Containers}.ports.hostPort"), "0"));
        yield return ("privileged", Only(Settings(spec, "privileged"), "false"));
        yield return ("non-default capabilities", Only(Settings(spec, "capabilities.add"), Capabilities));
        yield return ("forbidden AppArmor profile", Only(Settings(spec, "appArmorProfile.type"), Profiles));
        yield return ("seLinuxOptions", Only(Settings(spec, "seLinuxOptions.type"), SeLinuxTypes));
        yield return ("seLinuxOptions", !Settings(spec, "seLinuxOptions.user|role").Any());
        yield return ("procMount", HasOwnUsers(spec) || Only(Settings(spec, "procMount"), "Default"));
        yield return ("seccompProfile", Only(Settings(spec, "seccompProfile.type"), Profiles));
        yield return ("forbidden sysctls", Only(Settings(spec, "sysctls.name"), Sysctls));
        yield return ("probe or lifecycle host", !hosts.Any());
    }

    private static IEnumerable<(string Name, bool Holds)> Restricted(JsonNode? spec)
    {
        var volumeFields = spec.Fields("volumes").OfType<JsonObject>().SelectMany(volume => volume);
        var isNonRoot = AllHave(spec, "runAsNonRoot", "true") && Only(Settings(spec, "runAsNonRoot"), "true");

        yield return ("restricted volume types", Only(volumeFields.Select(field => field.Key), VolumeFields));
        yield return (
            "allowPrivilegeEscalation != false", AllHave(spec, "allowPrivilegeEscalation", "false"));
        yield return ("unrestricted capabilities", AllHave(spec, "capabilities.drop", "ALL"));
        yield return (
            "unrestricted capabilities", Only(Settings(spec, "capabilities.add"), "NET_BIND_SERVICE"));
        yield return ("runAsNonRoot != true", HasOwnUsers(spec) || isNonRoot);
        yield return ("runAsUser=0", HasOwnUsers(spec) || !Settings(spec, "runAsUser").Contains("0"));
        yield return ("seccompProfile", AllHave(spec, "seccompProfile.type", Profiles));
    }

    private static bool HasOwnUsers(JsonNode? spec) => spec.Strings("hostUsers").Contains("false");

    private static bool Only(IEnumerable<string> values, string allowed) =>
        values.All(value => allowed.Split(' ', '\n').Contains(value));

    private static IEnumerable<string> Settings(JsonNode? spec, string field) =>
        spec.Fields(Containers).Append(spec).SelectMany(owner => owner.Strings($"securityContext.{field}"));

    /// <summary>Containers inherit the pod's setting.</summary>
    private static bool AllHave(JsonNode? spec, string field, string wanted)
    {
        return Has(spec) || spec.Fields(Containers).All(Has);

        bool Has(JsonNode? owner) =>
            owner.Strings($"securityContext.{field}").Intersect(wanted.Split(' ')).Any();
    }
}
