using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution.Hosts;

/// <summary>The runs that this host leaves to others, because it lacks one of their activities.</summary>
internal sealed class DeclinedRuns(RuntimeOptions options, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (DateTimeOffset UpdatedAt, DateTimeOffset Until)> _runs = new(StringComparer.Ordinal);

    public bool Contains(string run) => _runs.TryGetValue(run, out var declined) && time.GetUtcNow() < declined.Until;

    /// <summary>False if no other host has touched the run for the time of a lease. So none has the activity, or is alive.</summary>
    public bool TryDecline(InstanceRow run)
    {
        var now = time.GetUtcNow();
        if (options.IsExclusive)
            return false;
        if (_runs.TryGetValue(run.Id, out var declined) && declined.UpdatedAt == run.UpdatedAt)
            return now < declined.Until;

        foreach (var old in _runs.Where(other => other.Value.Until + options.LeaseDuration < now))
            _runs.TryRemove(old);
        _runs[run.Id] = (run.UpdatedAt, now + options.LeaseDuration);
        return true;
    }
}
