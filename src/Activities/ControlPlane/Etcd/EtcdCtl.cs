using System.Text.Encodings.Web;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Etcd;

/// <summary>Only nodes may connect to etcd, so etcdctl runs on a master.</summary>
internal sealed class EtcdCtl(INode node, EtcdCluster cluster, IReadOnlyList<KeyValuePair<string, string>> masters)
{
    private static readonly string[] Status = ["endpoint", "status", "-w", "json", "--command-timeout=4s"];
    private static readonly string[] MemberList = ["member", "list", "-w", "json", "--command-timeout=4s"];
    private static readonly string[] Alarms = ["alarm", "list", "--command-timeout=4s"];
    private static readonly JsonSerializerOptions AsItIs = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly string[] Health = ["get", "health", "-w", "json", "--command-timeout=4s"];

    public async Task<EtcdObservation> ObserveAsync(CancellationToken cancellationToken = default)
    {
        var list = await RunAsync(MemberList, cancellationToken);
        if (Parse(list.Output)?["members"] is not JsonArray listed)
            return new([.. masters.Select(master => new EtcdMember(master.Key, IsLearner: false, Status: null))],
                LinearizableRead: false, []);
        var status = Parse((await RunAsync(Status, cancellationToken)).Output) as JsonArray ?? [];
        var statuses = status.OfType<JsonObject>().Select(item => Read(item["Status"]!))
            .ToDictionary(item => item.MemberId, StringComparer.Ordinal);
        var members = listed.OfType<JsonObject>().Select(member => Member(member, statuses.GetValueOrDefault(Number(member["ID"]))));
        var read = await RunAsync(Health, cancellationToken);
        var alarms = (await RunAsync(Alarms, cancellationToken)).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return new([.. members], read.Succeeded, alarms);
    }

    /// <summary>A member answers this without a quorum, unless it has had none since its start.</summary>
    internal async Task<bool> AnswersAsync(CancellationToken cancellationToken) =>
        Parse((await RunAsync(Status, cancellationToken)).Output) is JsonArray { Count: > 0 };

    /// <summary>Whether the first member answers, and knows no leader.</summary>
    internal async Task<bool> LacksLeaderAsync(CancellationToken cancellationToken)
    {
        var answers = Parse((await RunAsync(Status, cancellationToken)).Output) as JsonArray;
        return answers is [{ } first, ..] && Read(first["Status"]!).Leader == "0";
    }

    public Task AddMemberAsync(string name, string peerUrl, CancellationToken cancellationToken = default) =>
        MustRunAsync(["member", "add", name, $"--peer-urls={peerUrl}", "--learner"], cancellationToken);

    /// <summary>Ask the leader: if other members pass the request on, it lacks the user's name. False while the member does not have all
    /// data yet.</summary>
    public async Task<bool> PromoteMemberAsync(string id, CancellationToken cancellationToken = default) =>
        (await RunAsync(["member", "promote", id], cancellationToken)).Succeeded;

    public Task RemoveMemberAsync(string id, CancellationToken cancellationToken = default) =>
        MustRunAsync(["member", "remove", id], cancellationToken);

    /// <summary>The leader must be among the endpoints.</summary>
    internal Task MoveLeaderAsync(string id, CancellationToken cancellationToken) => MustRunAsync(["move-leader", id], cancellationToken);

    public Task SaveSnapshotAsync(string path, CancellationToken cancellationToken = default) =>
        MustRunAsync(["snapshot", "save", path], cancellationToken, limit: NodeLimits.Download);

    /// <summary>Returns when the asked member has dropped the history. False if that was ordered before.</summary>
    internal async Task<bool> CompactAsync(long revision, CancellationToken cancellationToken)
    {
        string[] arguments = ["compact", revision.ToString(CultureInfo.InvariantCulture), "--physical", "--command-timeout=5m"];
        var result = await RunAsync(arguments, cancellationToken, limit: NodeLimits.Download);
        // etcdctl has one exit code for all errors.
        if (result.Succeeded || result.Error.Contains("required revision has been compacted", StringComparison.Ordinal))
            return result.Succeeded;
        throw Failure(arguments, result);
    }

    public Task DefragmentAsync(CancellationToken cancellationToken = default) =>
        MustRunAsync(["defrag", "--command-timeout=5m"], cancellationToken, limit: NodeLimits.Download);

    public Task DisarmAsync(CancellationToken cancellationToken = default) => MustRunAsync(["alarm", "disarm"], cancellationToken);

    public async Task<string?> GetAsync(string key, CancellationToken cancellationToken = default)
    {
        var result = await MustRunAsync(["get", key, "--print-value-only"], cancellationToken);
        return result.Length == 0 ? null : result.TrimEnd('\n');
    }

    public Task PutAsync(string key, string value, CancellationToken cancellationToken = default) =>
        MustRunAsync(["put", key, value], cancellationToken);

    /// <summary>The version is 0 if the key does not exist.</summary>
    public async Task<(string? Value, long Version)> ReadAsync(string key, CancellationToken cancellationToken = default)
    {
        var found = (Parse(await MustRunAsync(["get", key, "-w", "json"], cancellationToken))?["kvs"] as JsonArray)?.FirstOrDefault();
        return found is null ? (null, 0)
            : (Encoding.UTF8.GetString(Convert.FromBase64String(found["value"]?.GetValue<string>() ?? "")), Long(found["version"]));
    }

    /// <summary>Writes the key only if it still has that version; 0 means that it must not exist.</summary>
    public async Task<bool> PutIfAsync(string key, long version, string value, CancellationToken cancellationToken = default)
    {
        // etcdctl reads Go's quoted strings, and JSON's strings are valid there.
        var script = $"version({Quoted(key)}) = \"{version}\"\n\nput {Quoted(key)} {Quoted(value)}\n\n\n";
        var answer = Parse(await MustRunAsync(["txn", "-w", "json"], cancellationToken, script));
        return answer?["succeeded"]?.GetValue<bool>() == true;
    }

    public async Task<bool> HasAuthenticationAsync(CancellationToken cancellationToken = default) =>
        Parse(await MustRunAsync(["auth", "status", "-w", "json"], cancellationToken))?["enabled"]?.GetValue<bool>() == true;

    /// <summary>The user may read one key and write below a prefix. Safe to repeat.</summary>
    public Task EnableAuthenticationAsync(string user, string readable, string writable, CancellationToken cancellationToken = default) =>
        EnableAuthenticationAsync(user, readable, writable, [], cancellationToken);

    /// <summary>Further users get the role of <paramref name="user"/>, or that of root.</summary>
    internal async Task EnableAuthenticationAsync(
        string user, string readable, string writable, IEnumerable<(string Name, string Role)> further, CancellationToken cancellationToken)
    {
        var users = (await MustRunAsync(["user", "list"], cancellationToken)).Split('\n');
        var roles = (await MustRunAsync(["role", "list"], cancellationToken)).Split('\n');
        if (!roles.Contains(user))
            await MustRunAsync(["role", "add", user], cancellationToken);
        await MustRunAsync(["role", "grant-permission", user, "read", readable], cancellationToken);
        await MustRunAsync(["role", "grant-permission", user, "readwrite", writable, "--prefix"], cancellationToken);
        foreach (var (name, role) in further.Union([(user, user), (EtcdUsers.Root, EtcdUsers.Root)]))
        {
            if (!users.Contains(name))
                await MustRunAsync(["user", "add", name, "--no-password"], cancellationToken);
            await MustRunAsync(["user", "grant-role", name, role], cancellationToken);
        }

        await MustRunAsync(["auth", "enable"], cancellationToken);
    }

    private async Task<string> MustRunAsync(string[] arguments, CancellationToken cancellationToken, string? input = null,
        TimeSpan? limit = null)
    {
        // With --prefix, an empty key means all keys. Only a value may be empty.
        var names = arguments is ["put", var key, _] ? [key] : arguments;
        if (names.Any(string.IsNullOrWhiteSpace))
            throw EmptyInputs.Refusal($"etcdctl {arguments[0]}");

        var result = await RunAsync(arguments, cancellationToken, input, limit);
        return result.Succeeded ? result.Output : throw Failure(arguments, result);
    }

    private EtcdException Failure(string[] arguments, CommandResult result) => new($"'etcdctl {string.Join(' ', arguments.Take(2))}' "
        + $"against {cluster.Id}-etcd, asked on '{node.Name}', failed: {ErrorsOf(result)}", isTransient: true);

    /// <summary>etcdctl logs in JSON, one line for each attempt. Only the errors of these lines say something.</summary>
    private static string ErrorsOf(CommandResult result)
    {
        var lines = result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var errors = lines.Select(line => Parse(line) is JsonObject entry ? entry["error"]?.ToString() : line);
        return string.Join("; ", errors.OfType<string>().Distinct());
    }

    private Task<CommandResult> RunAsync(string[] arguments, CancellationToken cancellationToken, string? input = null,
        TimeSpan? limit = null) => node.RunAsync(
        new([
            $"{NodePaths.Binaries}/etcdctl",
            $"--endpoints={string.Join(',', masters.Select(master => $"https://{master.Value}:{cluster.ClientPort}"))}",
            $"--cacert={cluster.Pki}/ca.crt",
            $"--cert={cluster.Pki}/healthcheck-client.crt",
            $"--key={cluster.Pki}/healthcheck-client.key",
            .. arguments,
        ], input)
        {
            Limit = limit ?? NodeLimits.Command,
        },
        cancellationToken);

    private static EtcdMember Member(JsonObject member, EtcdMemberStatus? status)
    {
        var url = member["peerURLs"]?[0]?.GetValue<string>() ?? "";
        var id = ulong.TryParse(Number(member["ID"]), CultureInfo.InvariantCulture, out var number)
            ? number.ToString("x", CultureInfo.InvariantCulture) : "";
        return new(member["name"]?.GetValue<string>() is { Length: > 0 } name ? name : url, member["isLearner"]?.GetValue<bool>() ?? false,
            status, id, url);
    }

    private static EtcdMemberStatus Read(JsonNode status) => new(
        Number(status["header"]?["cluster_id"]),
        Number(status["header"]?["member_id"]),
        Number(status["leader"]),
        Long(status["raftTerm"]),
        Long(status["raftIndex"]),
        Long(status["raftAppliedIndex"]),
        status["version"]?.GetValue<string>() ?? "",
        [.. (status["errors"] as JsonArray ?? []).Select(error => error?.ToString() ?? "")],
        Long(status["dbSize"]),
        Long(status["dbSizeInUse"]))
    {
        Revision = Long(status["header"]?["revision"]),
    };

    private static string Quoted(string text) => JsonSerializer.Serialize(text, AsItIs);

    private static string Number(JsonNode? node) => node?.ToString() ?? "0";

    private static long Long(JsonNode? node) => long.TryParse(node?.ToString(), CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static JsonNode? Parse(string text)
    {
        try
        {
            return text.Length == 0 ? null : JsonNode.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

internal sealed class EtcdException(string message, bool isTransient, Exception? inner = null)
    : MasterplanException(message, isTransient, inner, exitCode: 6)
{
    private protected override Cause UsualCause => new Cause.EtcdUnhealthy();
}

// A member that has never started has its peer address as name. Status is null if it did not answer. The id is hexadecimal, as in etcdctl.
internal sealed record EtcdMember(string Name, bool IsLearner, EtcdMemberStatus? Status, string Id = "", string PeerUrl = "")
{
    public bool HasStarted => Name != PeerUrl;
}
