using CsCheck;

namespace Masterplan.Tests.Support;

internal static class Property
{
    /// <summary>
    /// Checks the same cases in every run; CsCheck itself seeds only its first. MASTERPLAN_FUZZ_SECONDS checks random ones for that long,
    /// and shrinks a failure.
    /// </summary>
    public static async Task HoldsAsync<T>(this Gen<T> cases, int count, Func<T, Task> check, Func<T, string>? print = null)
    {
        if (int.TryParse(Environment.GetEnvironmentVariable("MASTERPLAN_FUZZ_SECONDS"), out var seconds))
        {
            await cases.SampleAsync(check, time: seconds, threads: 1, print: print);
            return;
        }

        for (var number = 1UL; number <= (ulong)count; number++)
            await cases.SampleAsync(check, seed: new PCG(1, number * 0x9E3779B97F4A7C15).ToString(), iter: 1, threads: 1, print: print);
    }

    public static Task HoldsAsync<T>(this Gen<T> cases, int count, Action<T> check, Func<T, string> print) =>
        cases.HoldsAsync(count, input =>
        {
            check(input);
            return Task.CompletedTask;
        }, print);

    /// <summary>The bytes with some ranges replaced by other bytes.</summary>
    public static Gen<byte[]> Damaged(this Gen<byte[]> originals, Gen<byte[]> insertions) =>
        Gen.Select(originals, Gen.Select(Gen.Int[0, 1 << 20], Gen.Int[0, 4], insertions).Array[1, 3], (bytes, edits) =>
        {
            foreach (var (place, removed, inserted) in edits)
            {
                var start = place % (bytes.Length + 1);
                bytes = [.. bytes[..start], .. inserted, .. bytes[Math.Min(start + removed, bytes.Length)..]];
            }

            return bytes;
        });
}
