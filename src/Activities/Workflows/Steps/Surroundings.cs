namespace Masterplan.Activities.Workflows.Steps;

/// <summary>
/// The clock, the randomness and the network of this machine.
/// A simulation enters its own, and they apply to all work that it starts.
/// Keys and passwords never use this randomness.
/// </summary>
internal class Surroundings
{
    private static readonly Surroundings Real = new();
    private static readonly AsyncLocal<Surroundings?> Entered = new();

    protected Surroundings()
    {
    }

    public static Surroundings Current => Entered.Value ?? Real;

    /// <summary>Certificates and signatures follow this clock, also if a host's calendar is shifted.</summary>
    public virtual TimeProvider Clock => TimeProvider.System;

    public virtual Random Random => Random.Shared;

    public virtual Guid NewId() => Guid.NewGuid();

    /// <summary>The handler that carries the requests which were meant for this one.</summary>
    public virtual HttpMessageHandler Transport(HttpMessageHandler sockets) => sockets;

    /// <summary>Lasts until the calling async method returns.</summary>
    protected void Enter() => Entered.Value = this;
}
