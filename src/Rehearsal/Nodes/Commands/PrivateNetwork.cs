using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Components;
using Masterplan.Rehearsal.Kubernetes.Http;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Nodes.Processes;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>A network with loopback only. It has room for one etcd and one API server, which only etcdctl and curl inside reach.</summary>
internal sealed partial class PrivateNetwork(SimulatedMachine machine)
{
    private static readonly string[] WebhookPlugins = ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook"];

    private readonly ConcurrentBag<Guid> _restored = [];
    private (EtcdCluster Cluster, EtcdOptions Options)? _etcd;
    private (RequestHandler Handler, ApiServerOptions Options)? _api;

    public async Task Restore(string[] command)
    {
        if (await machine.Commands.RunAsync(command, null, machine.Power) is { Succeeded: false } failed)
            throw new RefusalException(failed.Error);
        _restored.Add(MarkOf(command.Single(word => word.StartsWith("--data-dir=", StringComparison.Ordinal)).Split('=')[1]));
    }

    /// <summary>Returns what stops it.</summary>
    public Action StartEtcd(ProcessContext context)
    {
        var options = new EtcdOptions(context);
        if (options.ClientUrls.Concat(options.PeerUrls).FirstOrDefault(url => !url.IsLoopback) is { } outside)
            throw new RefusalException($"listen tcp {outside.Authority}: bind: cannot assign requested address");
        _etcd = (machine.World.Etcds.Open(MarkOf(options.DataDir)), options);
        return () => _etcd = null;
    }

    /// <summary>Returns what stops it.</summary>
    public Action StartApiServer(ProcessContext context)
    {
        var options = new ApiServerOptions(context);
        if (_etcd is not var (etcd, ofEtcd) || !options.EtcdServers.Intersect(ofEtcd.ClientUrls).Any())
            throw new RefusalException("Error: error creating storage factory: context deadline exceeded");
        var flags = ProgramFlags.Parse(context);
        var keys = SecretsKeys.In(context.Files.NeedText(flags.Need("encryption-provider-config")));
        var cluster = new ApiCluster(machine.World, etcd.Keys) { HasControllers = false };
        var server = new ApiServer(cluster, machine.Name, context.Version, options.Certificate, options.Authenticator, options.Authorizes,
            () => _etcd is not null)
        {
            Emulated = options.Emulated,
            IsPrivate = true,
            CallsWebhooks = WebhookPlugins.Except(flags.Items("disable-admission-plugins")).Any(),
            CanDecrypt = machine.Disk.ReadText(SecretsKeys.FileOf(ofEtcd.DataDir)) is not { Length: > 0 } used || keys.Contains(used),
        };
        _api = (new RequestHandler(server), options);
        return () => _api = null;
    }

    public void Close()
    {
        (_api, _etcd) = (null, null);
        while (_restored.TryTake(out var id))
            machine.World.Etcds.Delete(id);
    }

    public async Task<CommandResult> Run(string program, Invocation invocation) => (program, invocation.Arguments) switch
    {
        ("etcdctl", [var endpoints, "get", var from, var end, "--keys-only", var limit, _, "-w", "json"]) =>
            Keys(new(endpoints.Split('=')[1]), from, end, int.Parse(limit.Split('=')[1])),
        ("curl", ["--silent", "--config", "-"]) => await Curl(invocation.Input ?? "", invocation.Cancellation),
        _ => Fail(1, $"{program}: a simulated node does not know this command in a private network"),
    };

    [GeneratedRegex("""^([a-z-]+) = "(.*)"$""", RegexOptions.Multiline)]
    private static partial Regex Setting();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();

    private Guid MarkOf(string folder) => Guid.TryParse(machine.Disk.ReadText($"{folder}/member/snap/db"), out var id)
        ? id
        : throw new RefusalException($"open {folder}/member/snap/db: no such file or directory");

    private CommandResult Keys(Uri endpoint, string from, string end, int limit)
    {
        if (_etcd is not var (etcd, options) || !options.ClientUrls.Contains(endpoint))
            return Fail(1, "Error: context deadline exceeded");
        var keys = etcd.Keys.WithPrefix("").Select(pair => pair.Key)
            .Where(key => string.CompareOrdinal(key, from) >= 0 && string.CompareOrdinal(key, end) < 0).ToList();
        var pairs = keys.Take(limit).Select(key => Json.Of(("key", Convert.ToBase64String(Encoding.UTF8.GetBytes(key)))));
        return Ok(EtcdctlData.Line(
            Json.Of(("kvs", Json.ArrayOrNothing(pairs)), ("more", keys.Count > limit ? true : null), ("count", keys.Count))));
    }

    private async Task<CommandResult> Curl(string configuration, CancellationToken cancellationToken)
    {
        var (output, code) = (new StringBuilder(), 0);
        foreach (var transfer in configuration.Split("\nnext\n"))
        {
            var settings = Setting().Matches(transfer)
                .ToLookup(line => line.Groups[1].Value, line => Escape().Replace(line.Groups[2].Value, "$1"));
            (code, var status, var body) = await Transfer(settings, cancellationToken);
            output.Append(body).Append(settings["write-out"].Single()
                .Replace("%{http_code}", $"{status:000}", StringComparison.Ordinal)
                .Replace("%{exitcode}", $"{code}", StringComparison.Ordinal));
        }

        return new(code, output.ToString(), "");
    }

    private async Task<(int Code, int Status, string Body)> Transfer(ILookup<string, string> settings, CancellationToken cancellationToken)
    {
        var url = new Uri(settings["url"].Single());
        if (_api is not var (handler, options) || !url.IsLoopback || url.Port != options.Port)
            return (7, 0, "");
        var files = new DiskView(machine.Disk, null);
        var authority = settings["cacert"].Single();
        if (Trust.VerifyServer(options.Certificate, Trust.Pool(files.Need(authority), authority), url.Host, machine.World.Now) is not null)
            return (60, 0, "");

        var client = Trust.SharedPair(files, settings["cert"].Single(), settings["key"].Single());
        var data = settings["data-binary"].SingleOrDefault();
        using var request = new MemoryStream(data is ['@', .. var file] ? files.Need(file) : Encoding.UTF8.GetBytes(data ?? ""));
        using var response = new MemoryStream();
        var context = new DefaultHttpContext { RequestAborted = cancellationToken };
        context.Connection.ClientCertificate = client;
        (context.Request.Method, context.Request.Body, context.Response.Body) = (data is null ? "GET" : "POST", request, response);
        (context.Request.Path, context.Request.QueryString) = (PathString.FromUriComponent(url), QueryString.FromUriComponent(url));
        foreach (var header in settings["header"].Select(header => header.Split(": ", 2)))
            context.Request.Headers[header[0]] = header[1];
        await handler.Handle(context);
        return (0, context.Response.StatusCode, Encoding.UTF8.GetString(response.ToArray()));
    }
}

/// <summary>A simulated etcd holds Secrets in the clear. A snapshot names the key that would have encrypted them.</summary>
internal static partial class SecretsKeys
{
    public static string FileOf(string dataFolder) => $"{dataFolder}/member/secrets-key";

    public static List<string> Of(SimulatedMachine master) =>
        In(master.Disk.ReadText("/etc/kubernetes/encryption.yaml") ?? "");

    /// <summary>The fingerprints of an EncryptionConfiguration's keys. The first one encrypts.</summary>
    public static List<string> In(string configuration) =>
        [.. Secret().Matches(configuration).Select(key => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(key.Value)))[..16])];

    [GeneratedRegex(@"secret: \S+")]
    private static partial Regex Secret();
}
