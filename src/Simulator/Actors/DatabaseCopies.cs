using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Actors;

/// <summary>An admin's copies of Masterplan's database. Many are from the middle of a run.</summary>
internal sealed class DatabaseCopies(Scene scene)
{
    /// <summary>Copies are large, so only so many events before their use take one.</summary>
    private const int Reach = 4;

    private readonly List<DatabaseCopy> _taken = [];
    private int _count;

    public void TakeBefore(PlannedEvent planned)
    {
        var later = scene.History.Events.SkipWhile(other => !ReferenceEquals(other, planned)).Skip(1);
        if (scene.Host.IsRunning && later.Take(Reach).Any(other => other.Kind == HostEvents.OlderCopy))
            Take();
    }

    public DatabaseCopy Take()
    {
        if (_taken.Count == Reach)
        {
            File.Delete(_taken[0].File);
            _taken.RemoveAt(0);
        }

        _taken.Add(new(Path.Combine(scene.Folder, $"copy-{++_count}.db"), scene.Now));
        scene.Host.CopyDatabase(_taken[^1].File);
        return _taken[^1];
    }

    public DatabaseCopy? Choose(Random random) => random.AnyOf(_taken);
}

internal sealed record DatabaseCopy(string File, DateTimeOffset At);
