namespace Masterplan.Server.Composition;

/// <summary>Leaves signals to the command. ASP.NET's own lifetime ends all streams of events at Ctrl-C.</summary>
internal sealed class CommandLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
