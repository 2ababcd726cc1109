using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Shows its lines, and takes "yes" for an answer, or only the name if it has one.</summary>
internal sealed record Question(IReadOnlyList<string> Lines)
{
    public static bool HasTerminal => !Console.IsInputRedirected && !(Console.IsErrorRedirected && Console.IsOutputRedirected);

    public string? Name { get; init; }

    /// <summary>The field acceptedLosses of the plan that the lines show.</summary>
    public string? Plan { get; init; }

    private static TextWriter Terminal => Console.IsErrorRedirected ? Console.Out : Console.Error;

    public static bool MayAsk(ParseResult parsed) =>
        !parsed.GetValue(CommonOptions.Yes) && !parsed.GetValue(CommonOptions.Json) && HasTerminal;

    /// <summary>Null at the end of the input.</summary>
    public static async Task<string?> ReadAsync(string prompt, CancellationToken cancellationToken)
    {
        await Terminal.WriteAsync(prompt, CancellationToken.None);
        await Terminal.FlushAsync(cancellationToken);

        // Reading the console cannot be cancelled.
        return (await Task.Run(Console.ReadLine, CancellationToken.None).WaitAsync(cancellationToken))?.Trim();
    }

    public async Task<bool> AskAsync(CancellationToken cancellationToken)
    {
        foreach (var line in Lines)
            await Terminal.WriteLineAsync(Printable.Line(line), CancellationToken.None);
        var answer = await ReadAsync(Name is null ? "Continue? [y/N] " : $"Type '{Name}' to continue: ", cancellationToken) ?? "";
        var isAccepted = Name is null ? answer.ToLowerInvariant() is "y" or "yes" : answer == Name;
        if (!isAccepted)
            await Terminal.WriteLineAsync("Nothing was started.", CancellationToken.None);
        return isAccepted;
    }
}
