using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Masterplan.Bench.Bootstrap;

namespace Masterplan.Bench.Labs;

/// <summary>The script <c>lab</c> of a clone, which runs that clone's build of Masterplan.</summary>
internal sealed class LabProgram(string script)
{
    public static Option<string> Option { get; } = new("--lab") { Description = "The program that drives labs.", Required = true };

    /// <summary>The peak is that of the Masterplan that the lab starts, in MiB.</summary>
    public async Task<(string[] Lines, double Peak)> RunAsync(params string[] arguments)
    {
        // Without a terminal, no command asks.
        var start = new ProcessStartInfo(script, arguments) { RedirectStandardOutput = true, RedirectStandardInput = true };
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync();
        var peak = 0.0;
        while (!output.IsCompleted)
        {
            peak = Math.Max(peak, PeakBelow(process.Id));
            Task tick = output.WaitAsync(TimeSpan.FromMilliseconds(200), TimeProvider.System);
            await tick.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? ((await output).Split('\n', StringSplitOptions.RemoveEmptyEntries), peak)
            : throw new InvalidOperationException($"'lab {string.Join(' ', arguments.Take(4))}' ended with {process.ExitCode}: {await output}");
    }

    private static double PeakBelow(int id)
    {
        try
        {
            if (File.ReadAllText($"/proc/{id}/comm").Trim() == "masterplan")
                return ProcessFacts.PeakMemory(id);
            var children = Directory.GetDirectories($"/proc/{id}/task")
                .SelectMany(task => File.ReadAllText($"{task}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries));
            return children.Select(child => PeakBelow(int.Parse(child, CultureInfo.InvariantCulture))).DefaultIfEmpty().Max();
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException)
        {
            // The process has just ended.
            return 0;
        }
    }
}
