using Masterplan.Activities.Cloud;

namespace Masterplan.Activities.Health;

/// <summary>The machines that are away. A silent master answers neither over SSH nor as a Ready node.</summary>
internal sealed record Outage(
    IReadOnlyList<AbsentMachine> Absent,
    IReadOnlyList<string> SilentMasters,
    bool IsApiReady)
{
    public static Outage None { get; } = new([], [], IsApiReady: true);

    /// <summary>The cloud says that they run.</summary>
    public IReadOnlyList<string> HangingMasters => [.. SilentMasters.Except(AbsentMasters)];

    public IReadOnlyList<string> LostMasters =>
        [.. SilentMasters.Union(AbsentMasters).Order(StringComparer.Ordinal)];

    private IEnumerable<string> AbsentMasters => Absent
        .Where(machine => machine.IsMaster)
        .Select(machine => machine.Node.Name);
}
