using System.CommandLine.Parsing;
using Masterplan.Operations.Catalog;

namespace Masterplan.Host.Commands;

/// <summary>The option or argument for an operation's input.</summary>
internal sealed record InputOption(OperationInput Input, Symbol Symbol)
{
    private static readonly ConcurrentDictionary<OperationInput, InputOption> Known = new(ReferenceEqualityComparer.Instance);

    /// <summary>Always returns the same option for an input, so that other commands can share and read it.</summary>
    public static InputOption Of(OperationInput input) => Known.GetOrAdd(input, _ => new(input, Create(input)));

    public static Option<T> Option<T>(OperationInput input) => (Option<T>)Of(input).Symbol;

    public bool IsGiven(CommandResult result) => Symbol switch
    {
        Option<bool> flag => result.GetValue(flag),
        Option option => result.GetResult(option) is { Implicit: false },
        _ => false,
    };

    /// <summary>Null if the input was not given.</summary>
    public async Task<object?> ReadAsync(ParseResult parsed, CancellationToken cancellationToken) => Symbol switch
    {
        Argument<string> argument => parsed.GetValue(argument),
        Option<bool> flag => parsed.GetValue(flag) ? true : null,
        Option<int?> number => parsed.GetValue(number),
        Option<string[]> names => parsed.GetValue(names) is { Length: > 0 } given ? string.Join(',', given) : null,
        Option<FileInfo?> => await SpecCommand.ReadFileAsync(parsed, cancellationToken),
        _ => parsed.GetValue((Option<string?>)Symbol),
    };

    private static Symbol Create(OperationInput input)
    {
        if (!input.Option.StartsWith('-'))
            return new Argument<string>(input.Option) { Description = input.Description };

        Option option = input.Kind switch
        {
            InputKind.Flag => new Option<bool>(input.Option),
            InputKind.Number => new Option<int?>(input.Option),
            InputKind.Names => new Option<string[]>(input.Option),
            InputKind.Spec => new Option<FileInfo?>(input.Option),
            _ when input.Default is null => new Option<string?>(input.Option),
            _ => new Option<string?>(input.Option) { DefaultValueFactory = _ => input.Default },
        };
        option.Description = input.Description;
        option.HelpName = input.ValueName;
        option.Required = input.IsRequired && input.Default is null;
        return option;
    }
}
