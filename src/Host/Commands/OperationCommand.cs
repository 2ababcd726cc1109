using System.CommandLine.Parsing;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;

namespace Masterplan.Host.Commands;

/// <summary>The command that starts an operation. Several operations share one if each has a switch.</summary>
internal sealed class OperationCommand
{
    private readonly List<Start> _starts;
    private readonly OtherUse? _other;

    private OperationCommand(IEnumerable<Operation> operations, OtherUse? other)
    {
        _starts = [.. operations.Select(Start.Of)];
        _other = other;
    }

    public static IEnumerable<Command> All(params IReadOnlyList<OtherUse> others) =>
        Operation.All.GroupBy(operation => operation.Command, StringComparer.Ordinal).Select(operations =>
        {
            if (operations.First() is ApplyOperation)
                return ApplyCommand.Create();

            var other = others.SingleOrDefault(use => operations.Contains(use.Operation));
            return new OperationCommand(operations, other).Create(operations.Key);
        });

    private Command Create(string name)
    {
        List<Symbol> symbols = [CommonOptions.Cluster, .. _starts.SelectMany(start => start.Symbols), .. _other?.Options ?? []];
        symbols.AddRange([CommonOptions.Yes, DryRun.Option, CommonOptions.Verbose, CommonOptions.Webhook]);

        var command = CommonOptions.Create(name, _other?.Summary ?? _starts[0].Operation.Summary, [.. symbols.Distinct()]);
        command.Validators.Add(Validate);
        return command.WithRehearsal().Running(RunAsync);
    }

    private void Validate(CommandResult result)
    {
        var switched = _starts.FindAll(start => start.Switch is not null);
        var chosen = switched.FindAll(start => result.GetValue(start.Switch!));
        if (chosen.Count > 1)
            result.AddError($"{string.Join(" and ", chosen.Select(start => start.Switch!.Name))} are runs of their own; name one.");
        var plain = _starts.Find(start => start.Switch is null);
        List<Symbol> ofPlain = plain is null ? [] : [.. plain.Symbols, .. _other?.Options ?? []];
        foreach (var start in switched.Except(chosen))
        {
            foreach (var input in start.Inputs.Where(input => input.IsGiven(result) && !ofPlain.Contains(input.Symbol)))
                result.AddError($"{input.Symbol.Name} belongs to {start.Switch!.Name}; name both.");
        }

        if (chosen is [var one])
        {
            foreach (var option in ofPlain.Except(one.Symbols).OfType<Option>().Where(own => result.GetResult(own) is { Implicit: false }))
                result.AddError($"{option.Name} does not go with {one.Switch!.Name}; name one.");
        }

        if (chosen.Count == 0 && result.GetValue(DryRun.Option))
        {
            foreach (var option in (_other?.Options ?? []).Where(other => result.GetResult(other) is { Implicit: false }))
                result.AddError($"{option.Name} does not go with {DryRun.Option.Name}; name one.");
        }

        _other?.Validate?.Invoke(result);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var start = _starts.Find(one => one.Switch is not null && parsed.GetValue(one.Switch));
        if (start is null && _other?.TryRun(parsed, cancellationToken) is { } other)
            return await other;

        start ??= _starts.Single(one => one.Switch is null);
        var input = RunInput.Of(parsed.GetValue(CommonOptions.Cluster)!);
        foreach (var option in start.Inputs)
        {
            if (await option.ReadAsync(parsed, cancellationToken) is not { } value)
                continue;
            if (option.Input.NamesNodes)
                value = NodeNames.InFull(input.Cluster, $"{value}");
            input.Values[option.Input.Name] = value;
        }

        if (parsed.GetValue(CommonOptions.Webhook) is { } webhook)
            input.Values[RunInput.WebhookName] = webhook;

        return parsed.GetValue(DryRun.Option)
            ? await DryRun.RunAsync(parsed, start.Operation, input, cancellationToken)
            : await RunSession.RunAsync(parsed, start.Operation, input, cancellationToken);
    }

    private sealed record Start(Operation Operation, Option<bool>? Switch, IReadOnlyList<InputOption> Inputs)
    {
        public IEnumerable<Symbol> Symbols => Inputs.Select(input => input.Symbol).Prepend(Switch).OfType<Symbol>();

        public static Start Of(Operation operation)
        {
            var selects = operation.Switch is { } name ? CommonOptions.Of<bool>(name, null, operation.Summary) : null;
            return new(operation, selects, [.. operation.Inputs.Select(InputOption.Of)]);
        }
    }
}

/// <summary>Options with which an operation's command starts no run. <c>TryRun</c> returns null if none of them was given.</summary>
internal sealed record OtherUse(
    Operation Operation, IReadOnlyList<Option> Options, Func<ParseResult, CancellationToken, Task<int>?> TryRun)
{
    /// <summary>Replaces the help of the command.</summary>
    public string? Summary { get; init; }

    public Action<CommandResult>? Validate { get; init; }
}
