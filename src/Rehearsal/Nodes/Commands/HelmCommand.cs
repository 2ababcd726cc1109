using System.IO.Compression;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Components;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Processes;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>Helm 4 with its flags, release records and refusals. It renders no templates; <see cref="StandInChart"/> does.</summary>
internal sealed class HelmCommand(SimulatedMachine machine)
{
    private static readonly string[] Global =
        ["namespace", "kubeconfig", "registry-config", "repository-config", "repository-cache", "content-cache"];

    private static readonly Dictionary<string, string[]> FlagsOfVerbs = new(StringComparer.Ordinal)
    {
        ["upgrade"] =
        [
            "version", "install", "create-namespace", "values", "reset-values", "server-side", "force-conflicts", "hide-notes",
            "take-ownership", "dry-run", "output",
        ],
        ["uninstall"] = ["ignore-not-found"],
        ["repo"] = [],
    };

    private DiskView Files => new(machine.Disk, null);

    public Task<CommandResult> Run(Invocation invocation)
    {
        try
        {
            var output = Execute([.. invocation.Operands], invocation.Arguments
                .Where(word => word.StartsWith("--", StringComparison.Ordinal))
                .Select(word => word[2..].Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[^1], StringComparer.Ordinal));
            return Task.FromResult(Ok(output));
        }
        catch (Exception e) when (e is RefusalException or ApiException)
        {
            return Task.FromResult(Fail(1, $"Error: {e.Message}"));
        }
    }

    private string Execute(string[] operands, Dictionary<string, string> flags)
    {
        var known = FlagsOfVerbs.GetValueOrDefault(operands.FirstOrDefault("")) ?? throw new RefusalException("unknown command");
        if (flags.Keys.Except([.. known, .. Global]).FirstOrDefault() is { } unknown)
            throw new RefusalException($"unknown flag: --{unknown}");
        switch (operands)
        {
            case ["repo", "update", var name]:
                UpdateRepository(name, flags);
                break;
            case ["upgrade", var name, var chart]:
                var values = Yaml.Parse(Files.NeedText(flags["values"])) as JsonObject ?? [];
                var objects = StandInChart.Render(name, Locate(chart, flags), flags.GetValueOrDefault("version", "0.1.0"), values);
                var release = Open(name, flags);
                if (flags.ContainsKey("dry-run"))
                    return release.DryRun(objects, flags.ContainsKey("take-ownership"));
                release.InstallDefinitions(values.Items("crdsFolder"));
                release.Upgrade(objects, flags.ContainsKey("install"), flags.ContainsKey("create-namespace"),
                    flags.ContainsKey("force-conflicts"), flags.ContainsKey("take-ownership"));
                break;
            case ["uninstall", var name]:
                Open(name, flags).Uninstall(flags.ContainsKey("ignore-not-found"));
                break;
            default:
                throw new RefusalException($"\"helm {operands[0]}\" has the wrong number of arguments");
        }

        return "";
    }

    private SimulatedRelease Open(string name, Dictionary<string, string> flags)
    {
        var (server, user, fault) = new Kubeconfig(Files, flags.GetValueOrDefault("kubeconfig", "/root/.kube/config")).Connect(machine);
        if (server is null)
            throw new RefusalException($"kubernetes cluster unreachable: {fault}");
        var space = flags.GetValueOrDefault("namespace", "default");
        if (!server.Allows(user!, new("list", "", "secrets", "", space, "")))
            throw new RefusalException("query: failed to query with labels: secrets is forbidden");
        return new(server.Cluster, name, space);
    }

    private void UpdateRepository(string name, Dictionary<string, string> flags)
    {
        var repositories = Yaml.Parse(Files.NeedText(flags["repository-config"])).Items("repositories");
        var repository = repositories.FirstOrDefault(r => r.Text("name") == name)
            ?? throw new RefusalException($"no repositories found matching '{name}'.  Nothing will be updated");
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{repository.Text("username")}:{repository.Text("password")}"));
        Admit(repository.Text("url")!, login);
        machine.Disk.MakeFolder(flags["repository-cache"], "0755");
        machine.Disk.Write($"{flags["repository-cache"]}/{name}-index.yaml", [], "0644");
    }

    /// <summary>Returns the chart's name.</summary>
    private string Locate(string chart, Dictionary<string, string> flags)
    {
        if (chart.StartsWith("oci://", StringComparison.Ordinal))
            Admit(chart, Yaml.Parse(Files.NeedText(flags["registry-config"])).Text("auths", new Uri(chart).Authority, "auth"));
        else if (chart.StartsWith('/') && Files.Need(chart) is not [0x1f, 0x8b, ..])
            throw new RefusalException($"file '{chart}' does not appear to be a gzipped archive");
        else if (!chart.StartsWith('/') && !Files.Exists($"{flags["repository-cache"]}/{chart.Split('/')[0]}-index.yaml"))
            throw new RefusalException("no cached repo found. (try 'helm repo update')");
        return Path.GetFileNameWithoutExtension(chart);
    }

    private static void Admit(string url, string? login)
    {
        if (!Disks.PasswordHosts.Admits(new Uri(url).Authority, $"Basic {login}"))
            throw new RefusalException($"failed to fetch {url} : 401 Unauthorized");
    }

    internal static string Pack(JsonObject release)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
            JsonSerializer.Serialize(zip, release);
        return Convert.ToBase64String(Encoding.ASCII.GetBytes(Convert.ToBase64String(packed.ToArray())));
    }

    internal static JsonNode? Unpack(string data)
    {
        var packed = Convert.FromBase64String(Encoding.ASCII.GetString(Convert.FromBase64String(data)));
        using var zip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        return JsonNode.Parse(zip);
    }
}
