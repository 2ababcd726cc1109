using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Faults;
using Microsoft.AspNetCore.Routing;

namespace Masterplan.Rehearsal.Nodes.Client;

/// <summary>Gives access to simulated nodes over HTTP, in place of SSH.</summary>
internal sealed class NodeAccess(Func<string, SimulatedMachine?> find, FaultPlan faults)
{
    /// <summary>Null admits everybody.</summary>
    internal SshFilter? Filter { get; init; }

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(RehearsalBastions.PathOf("{address}"), context => context.Response.WriteAsync(NodeAccessMessages.Done));
        var node = routes.MapGroup("/rehearsal/nodes/{address}");
        node.MapPost("/run", Enter<NodeAccessMessages.Run>("run", Run));
        node.MapPost("/inspect", Enter<string[]>("inspect", Inspect));
        node.MapPost("/upload", Enter<NodeFile[]>("upload", Upload));
        node.MapPost("/read", Enter<NodeAccessMessages.Read>("read", Read));
        node.MapPost("/write", Enter<NodeAccessMessages.Write>("write", Write));
        node.MapPost("/delete", Enter<string[]>("delete", Delete));
        node.MapPost("/fetch", Enter<NodeAccessMessages.Fetch>("fetch", Fetch));
        node.MapPost("/client", Enter<string>(
            "client", (machine, bastion) => bastion.Length > 0 ? bastion : machine.State.ClientAddress ?? ""));
        node.MapGet("/ports/{port}", context =>
        {
            var values = context.Request.RouteValues;
            return context.Response.WriteAsync($"{Probe($"{values["address"]}", int.Parse($"{values["port"]}"))}");
        });
    }

    /// <summary>A security group drops packets, and so does a machine without a kernel. A failed Ignition has a network.</summary>
    private PortState Probe(string address, int port)
    {
        if (find(address) is not { } machine || (!machine.IsUp && machine.State.Phase != MachineState.Phases.Failed))
            return PortState.Silent;
        if (port != 22)
            return machine.Ports.All.Any(listener => listener.Port == port) ? PortState.Open : PortState.Refused;
        if (Filter?.Admits(machine) == false)
            return PortState.Silent;
        return machine.IsUp ? PortState.Open : PortState.Refused;
    }

    private RequestDelegate Enter<T>(string verb, Func<SimulatedMachine, T, object> act) =>
        Enter<T>(verb, (machine, request, _) => Task.FromResult(act(machine, request)));

    private RequestDelegate Enter<T>(string verb, Func<SimulatedMachine, T, CancellationToken, Task<object>> act) => async context =>
    {
        var query = context.Request.Query;
        var machine = Reach((string)context.Request.RouteValues["address"]!, $"{query["through"]}", $"{query["bastion"]}");
        if (machine is not { IsUp: true })
        {
            await Answer(context, StatusCodes.Status503ServiceUnavailable, "connection refused");
            return;
        }

        context.Response.Headers[NodeAccessMessages.HostKeyHeader] = machine.HostKey;
        if (!machine.Authorizes(context.Request.Headers[NodeAccessMessages.KeyHeader].ToString()))
        {
            await Answer(context, StatusCodes.Status403Forbidden, "permission denied (publickey)");
            return;
        }

        var drops = faults.Strikes(FaultNames.ConnectionReset, $"{machine.Name}/{verb}", 0.25);
        var afterwards = drops && faults.Roll(FaultNames.ConnectionReset, machine.Name, 1) < 0.5;
        if (drops && !afterwards)
        {
            context.Abort();
            return;
        }

        await Serve(context, machine, act, afterwards);
    };

    /// <summary>A private address is reached only through a machine with a public one.</summary>
    private SimulatedMachine? Reach(string address, string through, string bastion)
    {
        return IsOpen(address) || (!IsPublic(address) && through.Split(',').Any(IsOpen)) ? find(address) : null;

        bool IsOpen(string one) => IsPublic(one) && find(one) is { IsUp: true } machine && Filter?.Admits(machine, bastion) != false;
    }

    private bool IsPublic(string address) =>
        find(address) is { } machine && machine.Address == address && !machine.Hardware.PrivateAddresses.Contains(address);

    private static async Task Serve<T>(
        HttpContext context, SimulatedMachine machine, Func<SimulatedMachine, T, CancellationToken, Task<object>> act, bool dropsAfterwards)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, machine.Power);
        try
        {
            var request = new byte[context.Request.ContentLength ?? 0];
            await context.Request.Body.ReadExactlyAsync(request, both.Token);
            var answer = await act(machine, JsonSerializer.Deserialize<T>(request, JsonSerializerOptions.Web)!, both.Token);
            if (dropsAfterwards)
                context.Abort();
            else
                await Answer(context, StatusCodes.Status200OK, JsonSerializer.Serialize(answer, JsonSerializerOptions.Web));
        }
        catch (OperationCanceledException)
        {
            context.Abort();
        }
        catch (Exception e) when (e is System.Text.Json.JsonException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            await Answer(context, StatusCodes.Status400BadRequest, e.Message);
        }
    }

    private static async Task Answer(HttpContext context, int status, string text)
    {
        context.Response.StatusCode = status;
        context.Response.ContentLength = Encoding.UTF8.GetByteCount(text);
        await context.Response.WriteAsync(text);
    }

    private static async Task<object> Run(SimulatedMachine machine, NodeAccessMessages.Run request, CancellationToken cancellationToken) =>
        machine.Programs.Refuse(request.Argv.ElementAtOrDefault(0) ?? "")
        ?? await machine.Commands.RunAsync([.. request.Argv], request.Stdin, cancellationToken);

    private static Dictionary<string, FileFact> Inspect(SimulatedMachine machine, string[] paths)
    {
        var files = new Dictionary<string, FileFact>(StringComparer.Ordinal);
        foreach (var path in paths)
        {
            if (machine.Disk.Read(path) is not { } bytes)
                continue;
            var entry = machine.Disk.Entry(path);
            files[path] = new FileFact(Convert.ToHexStringLower(SHA256.HashData(bytes)), entry.Mode, entry.Owner);
        }

        return files;
    }

    private static void DemandRoom(SimulatedMachine machine)
    {
        if (machine.IsDiskFull)
            throw new IOException("No space left on device");
    }

    private static object Upload(SimulatedMachine machine, NodeFile[] files)
    {
        DemandRoom(machine);
        foreach (var file in files)
            machine.Disk.Write(file.Path, file.Content.ToArray(), file.Mode, file.Owner);
        return NodeAccessMessages.Done;
    }

    private static byte[] Read(SimulatedMachine machine, NodeAccessMessages.Read request)
    {
        var content = machine.Disk.Read(request.Path) ?? throw new IOException($"{request.Path}: No such file or directory");
        var from = (int)Math.Min(request.Offset, content.Length);
        return content[from..Math.Min(content.Length, from + request.Length)];
    }

    private static object Write(SimulatedMachine machine, NodeAccessMessages.Write request)
    {
        DemandRoom(machine);
        var before = machine.Disk.Read(request.Path) ?? [];
        var after = new byte[Math.Max(before.Length, request.Offset + request.Content.Length)];
        before.CopyTo(after, 0);
        request.Content.CopyTo(after, request.Offset);
        machine.Disk.Write(request.Path, after, "0600");
        return NodeAccessMessages.Done;
    }

    private static object Delete(SimulatedMachine machine, string[] paths)
    {
        foreach (var path in paths)
            machine.Disk.Delete(path);
        return NodeAccessMessages.Done;
    }

    private static object Fetch(SimulatedMachine machine, NodeAccessMessages.Fetch request) =>
        machine.Artifacts.Fetch(request.Url, request.Sha512, request.Path, request.Mode, request.Authorization, !machine.IsDiskFull);
}

internal static class NodeAccessMessages
{
    public const string KeyHeader = "Node-Key";
    public const string HostKeyHeader = "Node-Host-Key";
    public const string Done = "done";

    public sealed record Run(IReadOnlyList<string> Argv, string? Stdin);

    public sealed record Read(string Path, long Offset, int Length);

    public sealed record Write(string Path, long Offset, byte[] Content);

    public sealed record Fetch(string Url, string Sha512, string Path, string Mode, string? Authorization);
}
