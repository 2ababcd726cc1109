using System.Collections.Concurrent;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Lab.Linux;

/// <summary>
/// Security groups as rules in front of everything that a node has of its own. They are written with iptables, which reads only its own
/// tables:
/// nft reads all of them, and Debian 12's crashes if a newer one wrote some, as the one in the image of kube-proxy does.
/// </summary>
internal sealed class Firewall(BaseImage image, LabFolder folder) : IAsyncDisposable
{
    private const string Established = "-A security-groups -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT\n";

    private readonly ConcurrentDictionary<string, string> applied = new(StringComparer.Ordinal);
    private readonly Lock gate = new();
    private Task last = Task.CompletedTask;

    /// <summary>Lets everything in but remembers a node's connections before it makes any, or the first rules would cut them.</summary>
    /// <exception cref="LabException">iptables refuses.</exception>
    public async Task OpenAsync(string space)
    {
        if (await LoadAsync(space, Table($"-A PREROUTING -i eth0 -j security-groups\n{Established}")) is { Length: > 0 } error)
            throw new LabException($"Connections of {space} cannot be tracked: {error}");
    }

    /// <summary>Puts rules in place, one node after the other, in the background.</summary>
    public void Apply(IReadOnlyList<(string Space, MachineTraffic Traffic)> nodes)
    {
        lock (gate)
        {
            last = ApplyAsync(last, nodes);
        }
    }

    public async ValueTask DisposeAsync() => await last;

    private static string Render(MachineTraffic traffic)
    {
        var unreachable = traffic.ElasticIps.Select(address => $"-A security-groups -s {address} -j DROP\n");
        var rules = traffic.Allowed.Where(allowed => allowed.Sources.Count > 0)
            .Select(allowed => $"-A security-groups -s {string.Join(',', allowed.Sources)} {Match(allowed)} -j ACCEPT\n");
        return Table($"{string.Concat(unreachable)}{Established}{string.Concat(rules)}-A security-groups -j DROP\n");
    }

    /// <summary>Naming a chain empties it, all in one transaction.</summary>
    private static string Table(string rules) => $"*mangle\n:security-groups - [0:0]\n{rules}COMMIT\n";

    private static string Match(AllowedTraffic allowed) => allowed switch
    {
        { Protocol: "all" } => "",
        { StartPort: { } start, EndPort: { } end } => $"-p {allowed.Protocol} --dport {start}:{end}",
        _ => $"-p {allowed.Protocol}",
    };

    private async Task ApplyAsync(Task before, IReadOnlyList<(string Space, MachineTraffic Traffic)> nodes)
    {
        await before;
        foreach (var (space, traffic) in nodes)
        {
            var rules = Render(traffic);
            if (applied.GetValueOrDefault(space) == rules)
                continue;
            if (await LoadAsync(space, rules) is { Length: > 0 } error)
                await Console.Error.WriteLineAsync($"Security groups of {space}: {error}");
            else
                applied[space] = rules;
        }
    }

    /// <summary>Gives rules to the nodes' own iptables: this machine need not have one.</summary>
    /// <returns>Why it refuses them; empty when it took them.</returns>
    private async Task<string> LoadAsync(string space, string rules)
    {
        var file = $"{folder.Path}/security-groups-{Path.GetFileName(space)}";
        await File.WriteAllTextAsync(file, rules);
        var (code, _, error) = await Tool.TryAsync(
            "/bin/sh", "-c", $"nsenter --net={space} chroot {image.Disk} /usr/sbin/iptables-restore --noflush < {file}");
        return code == 0 ? "" : $"iptables-restore ended with code {code}: {error}";
    }
}
