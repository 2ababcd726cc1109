using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>An attached elastic IP cannot be deleted. Answering with a conflict is an assumption.</summary>
internal sealed class ElasticIpResource(
    CloudState state, OperationQueue queue, QuotaLimits quota, AddressPool addresses, FaultPlan faults) : IResource
{
    internal const string Kind = "elastic-ip";

    public IEnumerable<Route> Routes =>
    [
        new("GET elastic-ip", call =>
            Json.Of(
                ("elastic-ips", Json.Array(
                    state.ElasticIps.All.Where(e => call.Sees(e.Zone)).Select(ShapeOf))))),
        new("GET elastic-ip/*", call => ShapeOf(Find(call))),
        new("POST elastic-ip", Create),
        new("PUT elastic-ip/*", Update),
        new("DELETE elastic-ip/*", Delete),
        new("PUT elastic-ip/*:attach", call => Move(call, "attach-instance-to-elastic-ip")),
        new("PUT elastic-ip/*:detach", call => Move(call, "detach-instance-from-elastic-ip")),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("create-elastic-ip", Undo: o => state.ElasticIps.Remove(o.Target)),
        new("update-elastic-ip", Change),
        new("delete-elastic-ip", o => state.ElasticIps.Remove(o.Target)),
        new("attach-instance-to-elastic-ip", o => Attach(o, true)),
        new("detach-instance-from-elastic-ip", o => Attach(o, false)),
    ];

    private ElasticIpRecord Find(Call call) =>
        state.ElasticIps.Find(call.Id) is { } found && call.Sees(found.Zone) ? found : throw Refusal.NotFound("Elastic IP");

    private ElasticIpRecord FindIdle(Call call) =>
        faults.IsOn(FaultNames.BusyElasticIp) && state.Operations.All.Any(operation => operation.IsPending && operation.Target == call.Id)
            ? throw Refusal.Conflict("Another operation on this elastic IP is in progress")
            : Find(call);

    private JsonObject Create(Call call)
    {
        if (call.Body.OneOf("addressfamily", "inet4", "inet6") == "inet6")
            throw Refusal.Bad("The rehearsal has IPv4 only");
        var healthCheck = ReadHealthCheck(call.Body);
        quota.Demand(QuotaLimits.ElasticIps);
        var elasticIp = new ElasticIpRecord(Surroundings.Current.NewId(), addresses.ElasticIp(), call.Zone)
        {
            Description = call.Body.Text("description"),
            HealthCheck = healthCheck,
            Labels = call.Body.Labels() ?? new Dictionary<string, string>(),
        };
        state.ElasticIps.Put(elasticIp.Id, elasticIp);
        return queue.Start("create-elastic-ip", elasticIp.Id, Name(elasticIp), Durations.ElasticIp, Kind);
    }

    private JsonObject Update(Call call)
    {
        var elasticIp = FindIdle(call);
        var change = elasticIp with
        {
            Description = call.Body.Text("description") ?? elasticIp.Description,
            HealthCheck = ReadHealthCheck(call.Body) ?? elasticIp.HealthCheck,
            Labels = call.Body.Labels() ?? elasticIp.Labels,
        };
        var arguments = JsonSerializer.SerializeToElement(change, StateJson.Options);
        return queue.Start("update-elastic-ip", elasticIp.Id, Name(elasticIp), Durations.ElasticIp, Kind, arguments: arguments);
    }

    private JsonObject Delete(Call call)
    {
        var elasticIp = Find(call);
        if (state.Instances.All.Any(i => i.ElasticIps.Contains(elasticIp.Id)))
            throw Refusal.Conflict("Attempt to drop an attached resource");
        return queue.Start("delete-elastic-ip", elasticIp.Id, Name(elasticIp), Durations.ElasticIp, Kind);
    }

    private JsonObject Move(Call call, string command)
    {
        var elasticIp = FindIdle(call);
        var instance = state.InstanceOf(call);
        return queue.Start(command, elasticIp.Id, $"{Name(elasticIp)} {instance.Name}", Durations.Attach, Kind, instance.Id);
    }

    private void Change(OperationRecord operation)
    {
        if (state.ElasticIps.Find(operation.Target) is not null)
            state.ElasticIps.Put(operation.Target, operation.Arguments!.Value.Deserialize<ElasticIpRecord>(StateJson.Options)!);
    }

    private void Attach(OperationRecord operation, bool isAttached)
    {
        if (state.ElasticIps.Find(operation.Target) is null)
            throw Refusal.NotFound("Elastic IP");
        state.ChangeInstance(operation, i => i with { ElasticIps = operation.With(i.ElasticIps, isAttached) });
    }

    private static string Name(ElasticIpRecord elasticIp) => elasticIp.Description ?? elasticIp.Address;

    /// <summary>The API does not show which instances hold an elastic IP.</summary>
    private static JsonObject ShapeOf(ElasticIpRecord elasticIp) => Json.Of(
        ("id", elasticIp.Id),
        ("ip", elasticIp.Address),
        ("addressfamily", "inet4"),
        ("cidr", $"{elasticIp.Address}/32"),
        ("description", elasticIp.Description),
        ("healthcheck", elasticIp.HealthCheck is { } check ? Reply.Of(check) : null),
        ("labels", elasticIp.Labels.Count > 0 ? Reply.Texts(elasticIp.Labels) : null));

    private static HealthCheckRecord? ReadHealthCheck(Body body)
    {
        if (body.Nested("healthcheck") is not { } check)
            return null;
        var mode = check.OneOf("mode", "tcp", "http", "https") ?? throw Refusal.Bad("'mode' is required");
        var record = new HealthCheckRecord(mode, check.Number("port", 1, 65535) ?? throw Refusal.Bad("'port' is required"))
        {
            Interval = check.Number("interval", 5, 300) ?? 10,
            Timeout = check.Number("timeout", 2, 60) ?? 2,
            StrikesOk = check.Number("strikes-ok", 1, 20) ?? 2,
            StrikesFail = check.Number("strikes-fail", 1, 20) ?? 3,
            Uri = check.Text("uri"),
            TlsSni = check.Text("tls-sni"),
            TlsSkipVerify = check.Flag("tls-skip-verify"),
        };
        if (record.Timeout > record.Interval)
            throw Refusal.Bad("'timeout' must not be above 'interval'");
        if (mode != "tcp" && record.Uri is null)
            throw Refusal.Bad("'uri' is required for http and https");
        return record;
    }
}
