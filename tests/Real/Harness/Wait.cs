namespace Masterplan.Real.Harness;

internal static class Wait
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Only ends a test that would otherwise hang.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);

    public static Task UntilAsync(Func<bool> holds, Func<string> problem) => UntilAsync(() => Task.FromResult(holds()), problem);

    public static async Task UntilAsync(Func<Task<bool>> holds, Func<string> problem)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!await holds())
        {
            if (TimeProvider.System.GetElapsedTime(started) > Longest)
                throw new TimeoutException(problem());
            await Task.Delay(Pause, TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }
}
