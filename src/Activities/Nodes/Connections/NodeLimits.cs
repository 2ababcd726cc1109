namespace Masterplan.Activities.Nodes.Connections;

internal static class NodeLimits
{
    public static readonly TimeSpan Command = TimeSpan.FromMinutes(1);

    /// <summary>systemd waits 90 s for a unit that does not stop.</summary>
    public static readonly TimeSpan Restart = TimeSpan.FromMinutes(3);

    public static readonly TimeSpan Upload = TimeSpan.FromMinutes(5);

    /// <summary>Workflows limit the attempts of these steps to 15 minutes.</summary>
    public static readonly TimeSpan Download = TimeSpan.FromMinutes(10);
}
