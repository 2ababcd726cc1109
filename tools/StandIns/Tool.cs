using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Masterplan.StandIns;

/// <summary>Runs programs of the node.</summary>
internal static class Tool
{
    public const string Path = "/opt/images:/opt/bin:/usr/lib/stand-ins/bin:/usr/sbin:/usr/bin";

    public static Task<(int Code, string Output, string Error)> TryAsync(string program, params string[] arguments) =>
        TryAsync(program, arguments, null);

    public static async Task<(int Code, string Output, string Error)> TryAsync(
        string program, IEnumerable<string> arguments, string? input, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PATH"] = Path;
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var printed = process.ReadAllTextAsync();
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var (output, error) = await printed;
        await process.WaitForExitAsync();
        return (process.ExitCode, output, error);
    }

    /// <summary>The lines that a program prints until it ends.</summary>
    /// <exception cref="HttpRequestException">It ended with a fault.</exception>
    public static async IAsyncEnumerable<string> FollowAsync(
        string program, IEnumerable<string> arguments, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        try
        {
            while (await process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
                yield return line;
            throw new HttpRequestException($"{program} ended with {process.ExitCode}");
        }
        finally
        {
            process.Kill();
        }
    }

    /// <summary>Runs a program that must succeed.</summary>
    /// <exception cref="InvalidOperationException">It did not.</exception>
    public static async Task RunAsync(string program, params string[] arguments)
    {
        var (code, output, error) = await TryAsync(program, arguments);
        if (code != 0)
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {error.Trim()} {output.Trim()}");
    }
}
