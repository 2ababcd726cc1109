using System.IO.Compression;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.Cloud.Resources;

internal sealed partial class InstanceCreation(
    CloudState state,
    OperationQueue queue,
    TemplateResource templates,
    QuotaLimits quota,
    AddressPool addresses,
    UserDataCheck userDataCheck,
    FaultPlan faults,
    Pace pace) : IResource
{
    private const int AntiAffinityCapacity = 8;

    public IEnumerable<Route> Routes => [new("POST instance", Create)];

    private JsonObject Create(Call call)
    {
        var body = call.Body;
        var id = Surroundings.Current.NewId();
        var name = body.Text("name") ?? $"vm-{id}";
        if (!NamePattern().IsMatch(name))
            throw Refusal.Bad("bad request");
        var diskSize = body.Number("disk-size", 10, 51200) ?? throw Refusal.Bad("'disk-size' is required");
        var type = InstanceTypeSpec.Find(body.RequiredId("instance-type")) ?? throw Refusal.NotFound("Instance type");
        if (!type.IsAuthorized)
            throw new Refusal(403, $"Instance type {type.Family}.{type.Size} is not authorized");
        var template = templates.Find(body.RequiredId("template"), call.Zone) ?? throw Refusal.NotFound("Template");
        var userData = body.Text("user-data", int.MaxValue);
        if (userData is not null)
            userDataCheck.Check(userData);
        var instance = new InstanceRecord(id, name, InstanceStates.Starting, Reply.Now(pace.Clock))
        {
            Zone = call.Zone,
            TypeId = type.Id,
            TemplateId = template.Id,
            DiskSize = diskSize,
            SecurityGroups = Groups(body),
            AntiAffinityGroups = AntiAffinityGroups(body),
            SshKeys = Keys(body),
            Labels = body.Labels() ?? new Dictionary<string, string>(),
            PublicIpAssignment = body.OneOf("public-ip-assignment", "inet4", "dual", "none") ?? "inet4",
            AutoStart = body.Flag("auto-start") ?? true,
            MacAddress = $"06:{string.Join(':', id.ToByteArray()[..5].Select(b => $"{b:x2}"))}",
            Address = "",
        };
        if (faults.IsOn(FaultNames.NoPrivateGroups) && instance.PublicIpAssignment == "none" && body.Has("security-groups"))
            throw Refusal.Bad("Security groups need a public address");
        quota.Demand(QuotaLimits.Instances);
        return Start(instance with { Address = addresses.Node() }, userData, template);
    }

    private JsonObject Start(InstanceRecord instance, string? userData, TemplateRecord template)
    {
        state.Instances.Put(instance.Id, instance);
        if (userData is not null)
            state.UserData.Put(instance.Id, userData);
        var wait = template.ReadyAt is { } ready ? pace.ToSimulated(pace.RealTimeUntil(ready, Durations.Template)) : TimeSpan.Zero;
        return queue.Start("create-instance", instance.Id, instance.Name, wait + Durations.Instance(faults, instance.Name),
            InstanceResource.Kind);
    }

    private Guid[] Groups(Body body)
    {
        var ids = Ids(body, "security-groups");
        foreach (var id in ids)
            _ = state.SecurityGroups.Find(id) ?? throw Refusal.NotFound("Security group");
        return ids.Length > 0 ? ids : [state.SecurityGroups.All.Single(g => g.Name == SecurityGroupResource.Default).Id];
    }

    private Guid[] AntiAffinityGroups(Body body)
    {
        var ids = Ids(body, "anti-affinity-groups");
        foreach (var id in ids)
        {
            var group = state.AntiAffinityGroups.Find(id) ?? throw Refusal.NotFound("Anti-affinity group");
            if (state.Instances.All.Count(i => i.AntiAffinityGroups.Contains(id)) >= AntiAffinityCapacity)
                throw Refusal.Conflict($"Anti-affinity group '{group.Name}' is full: it has {AntiAffinityCapacity} instances");
        }

        return ids;
    }

    private string[] Keys(Body body)
    {
        var old = body.Nested("ssh-key") is { } key ? [key] : Array.Empty<Body>();
        string[] names = [.. body.Objects("ssh-keys").Concat(old).Select(k => k.RequiredText("name")).Distinct()];
        foreach (var name in names)
            _ = state.SshKeys.Find(name) ?? throw Refusal.NotFound("SSH key");
        return names;
    }

    private static Guid[] Ids(Body body, string name) =>
        [.. body.Objects(name).Select(o => o.Id ?? throw Refusal.Bad($"'{name}' needs ids")).Distinct()];

    [GeneratedRegex(@"^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?\z")]
    private static partial Regex NamePattern();
}

/// <summary>Assigns addresses in sequence, so that a released one is not reused at once.</summary>
internal sealed class AddressPool(CloudState state, RehearsalAddresses addresses)
{
    internal string Node() => Next("node-address", RehearsalAddresses.FirstNode, RehearsalAddresses.MaxNodes);

    internal string ElasticIp() => state.ElasticIps.Count < RehearsalAddresses.MaxElasticIps
        ? Next("elastic-ip-address", RehearsalAddresses.FirstElasticIp, RehearsalAddresses.MaxElasticIps)
        : Node();

    private string Next(string counter, int first, int count)
    {
        var taken = state.Instances.All.Select(i => i.Address).Concat(state.ElasticIps.All.Select(e => e.Address)).ToHashSet();
        for (var i = 0; i < count; i++)
        {
            var address = addresses.Address(first + (int)((state.Increment(counter) - 1) % count));
            if (!taken.Contains(address))
                return address;
        }

        throw Refusal.Conflict("All addresses are in use");
    }
}

/// <summary>Checks size and encoding as the API does. Also refuses secrets, even inside an Ignition config's data URLs.</summary>
internal sealed partial class UserDataCheck(string apiSecret)
{
    private const int MaxLength = 32768;
    private readonly string[] _secrets = ["PRIVATE KEY", "client-key-data", apiSecret];

    internal void Check(string encoded)
    {
        if (encoded.Length > MaxLength)
            throw Refusal.Bad($"user-data is longer than {MaxLength} characters");
        foreach (var text in Texts(Decode(encoded)))
        {
            var found = _secrets.FirstOrDefault(s => text.Contains(s, StringComparison.Ordinal));
            if (found is null)
                continue;
            var what = found == apiSecret ? "the API secret" : $"'{found}'";
            throw Refusal.Bad($"User data must not contain secrets, because every process on the instance can read it. Found {what}");
        }
    }

    internal static string Decode(string encoded)
    {
        var bytes = new byte[encoded.Length];
        return Convert.TryFromBase64String(encoded, bytes, out var length) ? Encoding.UTF8.GetString(bytes, 0, length)
            : throw Refusal.Bad("user-data is not base64");
    }

    private static IEnumerable<string> Texts(string text)
    {
        yield return text;
        yield return Uri.UnescapeDataString(text);
        foreach (Match match in Base64Pattern().Matches(Uri.UnescapeDataString(text)))
            yield return Unpack(match.Groups[1].Value);
    }

    private static string Unpack(string base64)
    {
        var bytes = new byte[base64.Length];
        if (!Convert.TryFromBase64String(base64, bytes, out var length))
            return "";
        if (length < 2 || bytes[0] != 0x1f || bytes[1] != 0x8b)
            return Encoding.UTF8.GetString(bytes, 0, length);
        try
        {
            using var gzip = new GZipStream(new MemoryStream(bytes, 0, length), CompressionMode.Decompress);
            using var reader = new StreamReader(gzip);
            return reader.ReadToEnd();
        }
        catch (InvalidDataException)
        {
            return "";
        }
    }

    [GeneratedRegex("base64,([A-Za-z0-9+/=]+)")]
    private static partial Regex Base64Pattern();
}
