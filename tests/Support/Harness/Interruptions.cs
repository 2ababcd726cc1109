namespace Masterplan.Rehearsals.Harness;

/// <summary>A command that is ended on its way, again and again, and started again until it gets to its end.</summary>
public sealed class Interruptions(Stage stage)
{
    private const int Most = 3000;

    /// <summary>What was printed by all of them, in order.</summary>
    public List<Line> Told { get; } = [];

    public int Kills { get; private set; }

    /// <summary>Stops the host after each of its checkpoints.</summary>
    public Task<Ended> AtEachCheckpointAsync(params string[] command) => AtCheckpointsAsync(command, _ => 1);

    /// <summary>Stops the host after some of its checkpoints.</summary>
    /// <param name="command">The command.</param>
    /// <param name="checkpoints">How many the n-th host may make.</param>
    public async Task<Ended> AtCheckpointsAsync(string[] command, Func<int, int> checkpoints)
    {
        for (; Kills < Most; Kills++)
        {
            using var cut = new StorageCut(stage.Data, checkpoints(Kills));
            var ended = await stage.RunAsync(command);
            Told.AddRange(ended.Lines);
            if (!cut.IsMade || ended.ExitCode == 0)
                return ended;
        }

        throw NoEnd(command);
    }

    /// <summary>SIGKILL for the host's process at random instants after its first line, and for the rehearsal's with every third.</summary>
    /// <param name="command">The command.</param>
    /// <param name="random">Chooses the instants.</param>
    /// <param name="kills">So often; then it may end.</param>
    public async Task<Ended> AtInstantsAsync(IReadOnlyList<string> command, Random random, int kills)
    {
        for (var last = Kills + kills; Kills < Most;)
        {
            using var running = stage.Start(command);
            // A step that has ended its host three times suspends its run, so each second host completes one first.
            var isKilled = Kills < last && await running.NextAsync(line => Kills % 2 == 0 || line.IsCheckpoint) is not null;
            if (isKilled)
                await Task.Delay(Stage.KillWindow * random.NextDouble(), stage.Clock);
            var isCloudKilled = isKilled && Kills % 3 == 2;
            if (isCloudKilled)
                await stage.KillRehearsalAsync();
            var ended = stage.Note(isKilled ? await running.KillAsync() : await running.EndAsync());
            Told.AddRange(ended.Lines);
            if (ended.ExitCode != 137)
            {
                if (isCloudKilled)
                    (await stage.RunAsync("rehearsal", "start")).ShouldSucceed();
                return ended;
            }

            Kills++;
        }

        throw NoEnd(command);
    }

    private static InvalidOperationException NoEnd(IEnumerable<string> command) => new($"`{string.Join(' ', command)}` did not get to its end.");
}
