using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

/// <summary>Host paths are mounted at the same paths, so a command line means the same inside and outside.</summary>
internal sealed record StaticPodTemplate(string Name, string Image)
{
    public required IReadOnlyList<string> Command { get; init; }

    public IReadOnlyList<Folder> Folders { get; init; } = [];

    public IReadOnlyList<string> Files { get; init; } = [];

    public HealthProbe? Probe { get; init; }

    public IReadOnlyList<int> Ports { get; init; } = [];

    public string Cpu { get; init; } = "100m";

    public bool Privileged { get; init; }

    /// <summary>Runs as root, with only the rights that ports below 1024 need.</summary>
    public bool BindsLowPorts { get; init; }

    /// <summary>Root needs a capability for that, if the child has changed its user.</summary>
    public bool SignalsChildren { get; init; }

    public int GraceSeconds { get; init; } = 30;

    public sealed record Folder(string Path, bool Writable = false);

    public sealed record HealthProbe(int Port, string LivePath, string ReadyPath, string Scheme = "HTTPS", string Host = "127.0.0.1");

    /// <summary>Adds the user's flags, feature gates and files.</summary>
    public StaticPod Render(string inputs, ComponentSpec own)
    {
        var template = this with
        {
            Command = [Command[0], .. SettingsFiles.Merge(Command.Skip(1), own)],
            Files = [.. Files, .. own.Files.Select(SettingsFiles.PathOf)],
        };
        var files = own.Files.Select(file => TextFile.Readable(file.Path, $"{file.Mode} {file.Content}"));
        return template.Render(own.Files.Count == 0 ? inputs : inputs + InputsHash.Of(files, "/"));
    }

    public StaticPod Render(string inputs)
    {
        var uid = TextFile.Readable("/manifest", Yaml(inputs)).Fact.Sha256[..32];
        return new(Name, Image, TextFile.Secret($"{NodePaths.Manifests}/{Name}.yaml", Yaml(uid)), Ports, uid);
    }

    private string Yaml(string uid)
    {
        var text = new StringBuilder($"""
            apiVersion: v1
            kind: Pod
            metadata:
              name: {Name}
              namespace: kube-system
              labels:
                app.kubernetes.io/managed-by: masterplan
                component: {Name}
                {StaticPod.Label.Replace("=", ": ")}
              # The kubelet restarts this pod only if its uid changes.
              uid: "{uid}"
            spec:
              hostNetwork: true
              priorityClassName: system-node-critical
              # Nobody looks the class up for a static pod; without the number, a node's shutdown ends it with the ordinary ones.
              priority: 2000001000
              terminationGracePeriodSeconds: {GraceSeconds}
              tolerations:
              - operator: Exists
              securityContext:
                seccompProfile:
                  type: {(Privileged ? "Unconfined" : "RuntimeDefault")}
              containers:
              - name: {Name}
                image: {YamlText.Scalar(Image)}
                imagePullPolicy: IfNotPresent
                command:

            """);
        foreach (var argument in Command)
            text.Append($"    - {YamlText.Scalar(argument)}\n");
        text.Append($"    resources:\n      requests:\n        cpu: {Cpu}\n");
        AppendSecurity(text);
        AppendProbes(text);
        AppendMounts(text);
        return text.ToString();
    }

    private void AppendSecurity(StringBuilder text)
    {
        if (Privileged)
            text.Append("    securityContext:\n      privileged: true\n");
        else if (BindsLowPorts)
            text.Append("    securityContext:\n      runAsUser: 0\n      allowPrivilegeEscalation: false\n      capabilities:\n        "
                + "drop:\n        - ALL\n        add:\n        - NET_BIND_SERVICE\n        - SETGID\n        - SETUID\n");
        if (BindsLowPorts && SignalsChildren)
            text.Append("        - KILL\n");
    }

    private void AppendProbes(StringBuilder text)
    {
        if (Probe is null)
            return;
        // A pod is not Ready before its first successful probe.
        Append("startupProbe", Probe.LivePath, period: 1, failures: 300);
        Append("livenessProbe", Probe.LivePath, period: 10, failures: 8);
        Append("readinessProbe", Probe.ReadyPath, period: 1, failures: 3);

        void Append(string kind, string path, int period, int failures) => text.Append(
            $"    {kind}:\n      httpGet:\n        "
            + $"host: {YamlText.Scalar(Probe.Host)}\n        path: {path}\n        port: {Probe.Port}\n        scheme: {Probe.Scheme}\n"
            + $"      periodSeconds: {period}\n      timeoutSeconds: 15\n      failureThreshold: {failures}\n");
    }

    private void AppendMounts(StringBuilder text)
    {
        var volumes = Folders.Select(folder => (folder.Path, folder.Writable, Type: folder.Writable ? "DirectoryOrCreate" : "Directory"))
            .Concat(Files.Select(file => (Path: file, Writable: false, Type: "File")))
            .Select((volume, index) => (Name: $"host-{index + 1}", volume.Path, volume.Writable, volume.Type))
            .ToList();
        if (volumes.Count == 0)
            return;
        text.Append("    volumeMounts:\n");
        foreach (var volume in volumes)
            text.Append($"    - name: {volume.Name}\n      mountPath: {volume.Path}\n{(volume.Writable ? "" : "      readOnly: true\n")}");
        text.Append("  volumes:\n");
        foreach (var volume in volumes)
            text.Append($"  - name: {volume.Name}\n    hostPath:\n      path: {volume.Path}\n      type: {volume.Type}\n");
    }
}
