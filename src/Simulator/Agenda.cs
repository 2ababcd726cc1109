namespace Masterplan.Simulator;

/// <summary>
/// The things that happen at a later time, such as the end of an outage. No sleep passes one of them.
/// </summary>
internal sealed class Agenda(TimeProvider clock)
{
    private readonly List<(DateTimeOffset At, Func<Task> Act)> _items = [];

    public DateTimeOffset Next => _items.Count == 0 ? DateTimeOffset.MaxValue : _items[0].At;

    public bool IsEmpty => _items.Count == 0;

    public void After(TimeSpan time, Func<Task> act)
    {
        var at = clock.GetUtcNow() + time;
        _items.Insert(_items.FindLastIndex(item => item.At <= at) + 1, (at, act));
    }

    public void After(TimeSpan time, Action act) => After(time, () =>
    {
        act();
        return Task.CompletedTask;
    });

    public async Task DoDueAsync()
    {
        while (Next <= clock.GetUtcNow())
        {
            var (_, act) = _items[0];
            _items.RemoveAt(0);
            await act();
        }
    }
}
