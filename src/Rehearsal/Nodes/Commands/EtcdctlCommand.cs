using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Nodes.Processes;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>Answers as etcdctl 3.6 does, to the commands that activities use.</summary>
internal sealed class EtcdctlCommand(SimulatedMachine machine)
{
    private static readonly string[] Switches = ["prefix", "print-value-only", "no-password", "learner", "physical"];
    private static readonly string[] Options = ["endpoints", "cacert", "cert", "key", "command-timeout", "w", "peer-urls"];

    /// <summary>A member without a quorum answers nothing, so a command lasts as long as its usual timeout.</summary>
    private static readonly TimeSpan QuorumPatience = TimeSpan.FromSeconds(4);

    private readonly Dictionary<string, string> _options = new(StringComparer.Ordinal);
    private readonly List<string> _words = [];
    private string? _input;
    private string _user = "";
    private bool _hasNoQuorum;

    public async Task<CommandResult> Run(Invocation invocation)
    {
        var call = new EtcdctlCommand(machine) { _input = invocation.Input };
        call.Read(invocation.Arguments);
        var result = call.Dispatch();
        if (call._hasNoQuorum)
            await machine.World.Pace.Wait(QuorumPatience, invocation.Cancellation);
        return result;
    }

    private void Read(string[] arguments)
    {
        for (var i = 0; i < arguments.Length; i++)
        {
            if (!arguments[i].StartsWith('-'))
            {
                _words.Add(arguments[i]);
                continue;
            }

            var parts = arguments[i].TrimStart('-').Split('=', 2);
            if (Switches.Contains(parts[0]))
                _options[parts[0]] = "true";
            else if (Options.Contains(parts[0]))
                _options[parts[0]] = parts.ElementAtOrDefault(1) ?? arguments.ElementAtOrDefault(++i)
                    ?? throw new RefusalException($"Error: flag needs an argument: --{parts[0]}");
            else
                throw new RefusalException($"Error: unknown flag: --{parts[0]}");
        }
    }

    private CommandResult Dispatch() => _words switch
    {
        [] => Fail(1, "etcdctl: no command given"),
        ["endpoint", "health"] => Health(),
        ["endpoint", "status"] => Status(),
        _ => First() switch
        {
            ({ Serves: true, IsLearner: true }, _) => Fail(1, "Error: etcdserver: rpc not supported for learner"),
            ({ Serves: true } member, _) => RunOn(member),
            ({ HasServed: true } member, _) when _words is ["snapshot", "save", var file] => Snapshot(member, file),
            ({ }, _) => WithoutQuorum(),
            (_, var fault) => Unavailable(fault!),
        },
    };

    private CommandResult RunOn(EtcdMember member)
    {
        if (!EtcdAccess.Of(member.Cluster!.Keys).Permits(_user, _words is ["get" or "put", var used, ..] ? used : null, _words[0] != "get"))
            return Fail(1, "Error: etcdserver: permission denied");
        var data = new EtcdctlData(member, _options.GetValueOrDefault("w") == "json");
        var space = member.Cluster.Space;
        return _words switch
        {
            ["put" or "txn", ..] when space.IsFull => Fail(1, $"Error: {EtcdSpace.Exceeded}"),
            ["auth" or "user" or "role", ..] => new EtcdctlAccess(member, _options).Run([.. _words]),
            ["get", var key] => data.Get(key),
            ["put", var key, var value] => data.Put(key, value),
            ["txn"] => data.Transact(_input ?? ""),
            ["alarm", "list"] => Ok(space.Alarm is { } alarm ? $"{alarm}\n" : ""),
            ["alarm", "disarm"] => Done(space.Disarm, ""),
            ["compact", var revision] =>
                space.Compact(long.Parse(revision)) is { } refusal ? Fail(1, $"Error: {refusal}") : Ok($"compacted revision {revision}\n"),
            ["defrag"] => Done(() => space.Defragment(member.Id), "Finished defragmenting etcd member\n"),
            ["snapshot", "save", var file] => Snapshot(member, file),
            ["move-leader", _] when member != member.Cluster.Leader => Fail(128, "Error: no leader endpoint given"),
            ["move-leader", var id] => member.Cluster.TryMoveLeader(Convert.ToUInt64(id, 16))
                ? Ok($"Leadership transferred from {member.Id:x} to {id}\n")
                : Fail(1, "Error: etcdserver: bad leader transferee"),
            ["member", .. var rest] => new EtcdctlMembers(member, _options).Run([.. rest]),
            _ => Fail(1, $"Error: unknown command \"{string.Join(' ', _words)}\" for \"etcdctl\""),
        };
    }

    private CommandResult WithoutQuorum()
    {
        _hasNoQuorum = true;
        return Unavailable("context deadline exceeded");
    }

    private static CommandResult Done(Action change, string output)
    {
        change();
        return Ok(output);
    }

    private static CommandResult Unavailable(string fault) => Fail(1,
        "{\"level\":\"warn\",\"logger\":\"etcd-client\",\"msg\":\"retrying of unary invoker failed\",\"error\":\"rpc error: code = "
        + "DeadlineExceeded "
        + $"desc = latest balancer error: {fault.Replace("\"", "'", StringComparison.Ordinal)}\"}}\nError: context deadline exceeded");

    private List<Uri> Endpoints() =>
        [.. _options.GetValueOrDefault("endpoints", "http://127.0.0.1:2379").Split(',').Select(e => new Uri(e))];

    private (EtcdMember? Member, string? Fault) First()
    {
        var tries = Endpoints().Select(Connect).ToList();
        return tries.OrderBy(t => t.Member switch { { Serves: true, IsLearner: false } => 0, { } => 1, null => 2 }).First();
    }

    private (EtcdMember? Member, string? Fault) Connect(Uri endpoint)
    {
        const string Error = "connection error: desc = \"transport:";
        if (machine.World.Network.Connect<EtcdMember>(machine, endpoint.Host, endpoint.Port) is not { } member)
            return (null, $"{Error} Error while dialing: dial tcp {endpoint.Authority}: connect: connection refused\"");
        var files = new DiskView(machine.Disk, null);
        var roots = _options.GetValueOrDefault("cacert") is { } ca ? Trust.Pool(files.Need(ca), ca) : null;
        X509Certificate2? client = null;
        if (_options.TryGetValue("cert", out var certificate))
            client = Trust.SharedPair(files, certificate,
                _options.GetValueOrDefault("key") ?? throw new RefusalException("Error: KeyFile and CertFile must both be present"));
        _user = client?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) ?? "";
        return member.ClientFault(endpoint, roots, client) is { } fault ? (null, $"{Error} authentication handshake failed: {fault}\"")
            : (member, null);
    }

    private CommandResult Health()
    {
        var (healthy, errors) = (new StringBuilder(), new StringBuilder());
        foreach (var endpoint in Endpoints())
        {
            var (member, fault) = Connect(endpoint);
            if (member is { Serves: true })
                healthy.Append($"{Name(endpoint)} is healthy: successfully committed proposal: took = 8.1ms\n");
            else
                errors.Append($"{Name(endpoint)} is unhealthy: failed to commit proposal: {fault ?? "context deadline exceeded"}\n");
        }

        return errors.Length == 0 ? Ok(healthy.ToString())
            : new CommandResult(1, healthy.ToString(), $"{errors}Error: unhealthy cluster\n");
    }

    private CommandResult Status()
    {
        var (status, errors) = (new JsonArray(), new StringBuilder());
        foreach (var endpoint in Endpoints())
        {
            var (member, fault) = Connect(endpoint);
            if (member is { HasServed: true })
                status.Add(Json.Of(("Endpoint", Name(endpoint)), ("Status", EtcdctlData.Status(member))));
            else
                errors.Append($"Failed to get the status of endpoint {Name(endpoint)} ({fault ?? "context deadline exceeded"})\n");
        }

        return new CommandResult(errors.Length > 0 ? 1 : 0, status.ToJsonString() + "\n", errors.ToString());
    }

    private static string Name(Uri endpoint) => endpoint.ToString().TrimEnd('/');

    private CommandResult Snapshot(EtcdMember member, string file) => SnapshotFiles.Save(machine, member.Cluster!, file);
}
