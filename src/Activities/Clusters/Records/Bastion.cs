using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>A jump host with its login. It is stored apart from the spec, because a new route counts only once it has worked.</summary>
internal sealed record Bastion(string Address, int Port, string User, string HostKey, string PrivateKey)
{
    public override string ToString() => $"{User}@{Address}:{Port}";

    public RouteException Silence(string detail, Exception? inner = null) =>
        new($"The bastion {this} does not answer: {detail.TrimEnd('.')}.", new Cause.BastionUnreachable(), inner);

    public RouteException Refusal(string problem, Exception? inner = null) =>
        new($"The bastion {this} {problem}", new Cause.BastionRefuses(), inner);
}

internal interface IBastions
{
    /// <summary>Throws <see cref="RouteException"/> unless the bastion answers now, with its host key, and accepts the login.</summary>
    Task CheckAsync(Bastion bastion, CancellationToken cancellationToken);

    /// <summary>A TCP connection that starts at the bastion.</summary>
    Task<Stream> ConnectAsync(Bastion bastion, string host, int port, CancellationToken cancellationToken);

    /// <summary>Precedes each request. A real connection breaks with its bastion, so only a simulated one has to ask.</summary>
    Task EnterAsync(Bastion bastion, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>For a connection that has failed. Only a bastion that works leaves the blame with the node.</summary>
    Task BlameAsync(Bastion bastion) => CheckAsync(bastion, CancellationToken.None);
}

internal interface IApiRoutes
{
    /// <summary>Tries a route that is not in use yet. Null if the API server is ready at its end.</summary>
    Task<string?> FaultAsync(Bastion? bastion, string cluster, string address, int port, CancellationToken token);
}

/// <summary>The way to the nodes fails. That says nothing about them, so no handler of a node's faults takes it.</summary>
internal sealed class RouteException : MasterplanException
{
    public RouteException(string message, Cause cause, Exception? inner = null)
        : base(message, isTransient: true, inner, exitCode: 5) => Cause = cause;
}
