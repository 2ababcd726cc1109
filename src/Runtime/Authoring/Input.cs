using System.Runtime.CompilerServices;

namespace Masterplan.Runtime.Authoring;

/// <summary>The types are Literal, Object, Variable, Input, JavaScript, CSharp and Liquid.</summary>
public sealed record Expression(string Type, object? Value)
{
    /// <summary>No definition names these two. They stand for a Literal and an Object whose references the runtime expands.</summary>
    internal const string Template = nameof(Template);

    internal const string JsonTemplate = nameof(JsonTemplate);

    internal bool IsScript => Type is not ("Literal" or "Object" or "Variable" or "Input" or Template or JsonTemplate);
}

public abstract class Input(Expression expression, Type type)
{
    public Expression Expression { get; } = expression;

    public Type Type { get; } = type;
}

public sealed class Input<T>(Expression expression) : Input(expression, typeof(T))
{
    public Input(T literal)
        : this(new Expression("Literal", literal))
    {
    }
}

/// <summary>The value is written to the referenced variable or workflow output, if any.</summary>
public abstract class Output
{
    /// <summary>A workflow output is represented by a variable with its name.</summary>
    internal Variable? Target { get; set; }
}

public sealed class Output<T> : Output;

public static class InputExtensions
{
    /// <summary>Throws if the input has no value.</summary>
    public static T Get<T>(
        this Input<T>? input, ActivityExecutionContext context, [CallerArgumentExpression(nameof(input))] string? inputName = null)
    {
        var value = input is null ? default : context.Get(input);
        return value ?? throw new InvalidOperationException(
            $"Activity '{context.DisplayName}' ({context.Activity.Type}) needs the "
                + $"input '{inputName}', but it has no value. Set it in the definition.");
    }
}

internal interface IExpressionEvaluator
{
    object? Evaluate(Expression expression, Type returnType, ActivityExecutionContext context);
}

/// <summary>Values are plain data. Reading returns a copy.</summary>
public sealed class Variable(string name, object? value = null, Type? type = null)
{
    public string Id { get; init; } = name;

    public string Name { get; } = name;

    public object? Value { get; } = value;

    /// <summary>Values are converted to this type when they are set.</summary>
    public Type Type { get; } = type ?? typeof(object);

    /// <summary>Keeps the variable in memory. When the run waits or the process ends, the variable returns to its default.</summary>
    public bool IsInMemory { get; init; }
}
