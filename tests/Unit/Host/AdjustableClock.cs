namespace Masterplan.Host.Tests;

/// <summary>The real clock, whose calendar a test moves ahead. Timers keep their pace.</summary>
internal sealed class AdjustableClock : TimeProvider
{
    public TimeSpan Ahead { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
}
