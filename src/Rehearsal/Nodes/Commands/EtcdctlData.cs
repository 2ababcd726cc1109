using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Etcd;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

internal sealed partial class EtcdctlData(EtcdMember member, bool isJson)
{
    private Keyspace Keys => member.Cluster!.Keys;

    public static string Line(JsonObject value) => value.ToJsonString() + "\n";

    public static JsonObject Header(EtcdMember member) => Json.Of(
        ("cluster_id", member.Cluster!.NumericId),
        ("member_id", member.Id),
        ("revision", member.Cluster.Keys.Revision),
        ("raft_term", member.Cluster.Register.Term));

    public static JsonObject Status(EtcdMember member)
    {
        var cluster = member.Cluster!;
        var error = cluster.Space.Alarm ?? (member.Serves ? null : "etcdserver: no leader");
        return Json.Of(
            ("header", Header(member)),
            ("version", member.Version),
            ("dbSize", cluster.Space.SizeOf(member.Id)),
            ("leader", member.Serves ? cluster.Leader?.Id ?? 0 : 0),
            ("raftIndex", cluster.Keys.Revision + 5),
            ("raftTerm", cluster.Register.Term),
            ("raftAppliedIndex", cluster.Keys.Revision + 5),
            ("dbSizeInUse", cluster.Space.InUse),
            ("errors", error is null ? null : new JsonArray(error)));
    }

    public CommandResult Get(string key)
    {
        var found = Keys.Get(key);
        if (!isJson)
            return Ok(found is null ? "" : Encoding.UTF8.GetString(found.Value) + "\n");
        return Ok(Line(Json.Of(("header", Header(member)), ("kvs", found is null ? null : new JsonArray(Describe(found))),
            ("count", found is null ? null : 1))));
    }

    public CommandResult Put(string key, string value)
    {
        Keys.Put(key, Encoding.UTF8.GetBytes(value));
        return Ok("OK\n");
    }

    /// <summary>A script has three parts, separated by blank lines: comparisons, then commands for success and for failure.</summary>
    public CommandResult Transact(string script)
    {
        var parts = script.Split("\n\n").Select(p => p.Split('\n', StringSplitOptions.RemoveEmptyEntries)).Concat([[], []]).ToList();
        return Keys.Transact(_ =>
        {
            var succeeded = parts[0].All(Holds);
            var results = (succeeded ? parts[1] : parts[2]).Select(l => Run([.. Words(l)])).ToList();
            return Ok(isJson ? Line(Json.Of(("header", Header(member)), ("succeeded", succeeded)))
                : (succeeded ? "SUCCESS\n\n" : "FAILURE\n\n") + string.Join('\n', results));
        });
    }

    /// <summary>Splits words as Argify does in etcdctl/ctlv3/command/util.go. For plain text, Go's escapes equal those of JSON.</summary>
    private static IEnumerable<string> Words(string line) => Word().Matches(line).Select(match => match.Value).Select(word =>
        word[0] == '"' ? JsonSerializer.Deserialize<string>(word)! : word[0] == '\'' ? word[1..^1] : word);

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*
        """)]
    private static partial Regex Word();

    [GeneratedRegex("""^version\("(.+)"\) = "(\d+)"$""")]
    private static partial Regex VersionComparison();

    private bool Holds(string comparison)
    {
        if (VersionComparison().Match(comparison) is not { Success: true } match)
            throw new ArgumentException($"a simulated etcd cannot compare '{comparison}'");
        return (Keys.Get(match.Groups[1].Value)?.Version ?? 0) == long.Parse(match.Groups[2].Value);
    }

    private string Run(string[] words) => words switch
    {
        ["put", var key, var value] => Put(key, value).Output,
        ["get", var key] => Keys.Get(key) is { } found ? $"{key}\n{Encoding.UTF8.GetString(found.Value)}\n" : "",
        _ => throw new ArgumentException($"a simulated etcd cannot run '{string.Join(' ', words)}' in a transaction"),
    };

    private static JsonObject Describe(KeyValue pair) => Json.Of(
        ("key", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair.Key))),
        ("create_revision", pair.CreateRevision),
        ("mod_revision", pair.ModRevision),
        ("version", pair.Version),
        ("value", Convert.ToBase64String(pair.Value)));
}

internal sealed class EtcdctlMembers(EtcdMember member, Dictionary<string, string> options)
{
    private EtcdCluster Cluster => member.Cluster!;

    public CommandResult Run(string[] words) => words switch
    {
        ["list"] =>
            Ok(EtcdctlData.Line(Json.Of(("header", EtcdctlData.Header(member)),
                ("members", Json.Array(Cluster.Register.Members.Select(Describe)))))),
        ["add", var name] when options.ContainsKey("learner") => Add(name),
        ["promote", var id] => Promote(Convert.ToUInt64(id, 16)),
        ["remove", var id] => Remove(Convert.ToUInt64(id, 16)),
        _ => Fail(1, "Error: unknown member command"),
    };

    private CommandResult Add(string name)
    {
        var url = options.GetValueOrDefault("peer-urls") ?? "";
        if (Cluster.Register.Members.Any(m => m.PeerUrl == url))
            return Fail(1, "Error: etcdserver: Peer URLs already exists");
        if (Cluster.Register.Members.Any(m => m.IsLearner))
            return Fail(1, "Error: etcdserver: too many learner members in cluster");
        // Also a learner needs every member with a vote (etcd, mayAddMember in server/etcdserver/server.go).
        if (Cluster.Register.Voters.Any(voter => Cluster.Running.All(running => running.Id != voter.Id)))
            return Fail(1, "Error: etcdserver: unhealthy cluster");
        var id = EtcdNetwork.IdOf(url, Surroundings.Current.NewId().ToString());
        var slot = new EtcdCluster.Slot { Id = id, PeerUrl = url, IsLearner = true };
        Cluster.Save(r => r.Members.Add(slot));
        Cluster.UpdateLeader();
        return Ok($"Member {slot.Id:x} added to cluster {Cluster.NumericId:x}\n\nETCD_NAME=\"{name}\"\n");
    }

    private CommandResult Promote(ulong id)
    {
        if (Cluster.Register.Members.Find(m => m.Id == id) is not { IsLearner: true } slot)
            return Fail(1, "Error: etcdserver: can only promote a learner member");
        if (member != Cluster.Leader && EtcdAccess.Of(Cluster.Keys).IsEnabled)
            return Fail(1, "Error: etcdserver: request timed out");
        if (Cluster.Running.All(r => r.Id != id))
            return Fail(1, "Error: etcdserver: can only promote a learner member which is in sync with leader");
        Cluster.Save(_ => slot.IsLearner = false);
        Cluster.UpdateLeader();
        return Ok($"Member {id:x} promoted in cluster {Cluster.NumericId:x}\n");
    }

    private CommandResult Remove(ulong id)
    {
        if (Cluster.Register.Members.Find(m => m.Id == id) is not { } slot)
            return Fail(1, "Error: etcdserver: member not found");
        var left = Cluster.Register.Voters.Where(m => m != slot).ToList();
        if (Cluster.Running.Count(r => left.Any(m => m.Id == r.Id)) < (left.Count / 2) + 1)
            return Fail(1, "Error: etcdserver: re-configuration failed due to not enough started members");
        Cluster.Save(r => r.Members.Remove(slot));
        Cluster.UpdateLeader();
        return Ok($"Member {id:x} removed from cluster {Cluster.NumericId:x}\n");
    }

    private static JsonObject Describe(EtcdCluster.Slot slot) => Json.Of(("ID", slot.Id), ("peerURLs", new JsonArray(slot.PeerUrl)),
        ("name", slot.Joined ? slot.Name : null), ("isLearner", slot.IsLearner ? true : null));
}

internal sealed class EtcdctlAccess(EtcdMember member, Dictionary<string, string> options)
{
    private EtcdAccess Access => EtcdAccess.Of(member.Cluster!.Keys);

    public CommandResult Run(string[] words) => words switch
    {
        ["auth", "status"] => Ok(
            EtcdctlData.Line(Json.Of(("header", EtcdctlData.Header(member)), ("authRevision", 1), ("enabled", Access.IsEnabled)))),
        ["auth", "enable"] => Enable(),
        ["user", "list"] => Names(Access.Users.Keys),
        ["role", "list"] => Names(Access.Roles.Keys),
        ["user", "add", var name] when !options.ContainsKey("no-password") => Fail(1, $"Error: password is required for user {name}"),
        ["user", "add", var name] when Access.Users.ContainsKey(name) => Fail(1, "Error: etcdserver: user name already exists"),
        ["user", "add", var name] => Change(access => access.Users[name] = [], $"User {name} created"),
        ["role", "add", var name] when Access.Roles.ContainsKey(name) => Fail(1, "Error: etcdserver: role name already exists"),
        ["role", "add", var name] => Change(access => access.Roles[name] = [], $"Role {name} created"),
        ["user", "grant-role", var name, _] when !Access.Users.ContainsKey(name) => Fail(1, "Error: etcdserver: user name not found"),
        ["user", "grant-role", _, var role] when role != "root" && !Access.Roles.ContainsKey(role) =>
            Fail(1, "Error: etcdserver: role name not found"),
        ["user", "grant-role", var name, var role] =>
            Change(access => access.Users[name].Add(role), $"Role {role} is granted to user {name}"),
        ["role", "grant-permission", var role, _, _] when !Access.Roles.ContainsKey(role) =>
            Fail(1, "Error: etcdserver: role name not found"),
        ["role", "grant-permission", var role, var kind, var key] =>
            Change(access => access.Roles[role].Add(new(key, options.ContainsKey("prefix"), kind)), $"Role {role} updated"),
        _ => Fail(1, $"Error: unknown command \"{string.Join(' ', words)}\" for \"etcdctl\""),
    };

    private static CommandResult Names(IEnumerable<string> names) =>
        Ok(string.Concat(names.Order(StringComparer.Ordinal).Select(name => name + "\n")));

    private CommandResult Enable() => Access.Users.GetValueOrDefault("root")?.Contains("root") == true
        ? Change(access => access.IsEnabled = true, "Authentication Enabled")
        : Fail(1, "Error: etcdserver: root user does not exist");

    private CommandResult Change(Action<EtcdAccess> change, string text)
    {
        EtcdAccess.Change(member.Cluster!.Keys, change);
        return Ok(text + "\n");
    }
}
