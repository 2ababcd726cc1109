using System.Collections;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>
/// A literal whose references the runtime expands. To its step it is a computed value, so nothing expands the result again.
/// A secret's reference stays text.
/// </summary>
internal static class TextTemplate
{
    private const string SafeSigns = " _./:@=+-";

    /// <summary>Null unless the definition has a literal that refers to an input, a variable or an output.</summary>
    public static Expression? Read(JsonNode? expression)
    {
        var type = References.Text((expression as JsonObject)?["type"]);
        if (type is not ("Literal" or "Object" or "Json") || expression!["value"] is not { } value)
            return null;

        var text = References.Text(value) ?? Values.JsonOf(value);
        if (ValueReference.In(text).All(reference => reference.IsSecret))
            return null;

        var isJson = (type != "Literal" || value is not JsonValue) && Values.IsJson(text);
        return new(isJson ? Expression.JsonTemplate : Expression.Template, text);
    }

    public static object? Evaluate(Expression template, Type type, ActivityExecutionContext context)
    {
        var text = (string)template.Value!;
        var alone = ValueReference.Alone(text);
        if (alone is not null)
            return Convert(context.ValueOf(alone), type);

        var isInJson = Values.IsJson(text);
        var isDocument = context.ActivityDescriptor.Inputs.Any(
            input => input.UIHint == InputUIHints.MultiLine
                && ReferenceEquals((input.Of(context.Activity) as Input)?.Expression, template));
        var expanded = ValueReference.Replace(text, TextOf);
        return template.Type == Expression.JsonTemplate ? ExpressionChecker.ObjectValue(expanded, type) : Convert(expanded, type);

        string TextOf(ValueReference reference)
        {
            if (reference.IsSecret)
                return $"{reference}";

            var value = Values.To<string>(context.ValueOf(reference))!;
            if (isDocument)
                RequirePlain(reference, value);
            return isInJson ? Values.JsonOf(value)[1..^1] : value;
        }
    }

    /// <summary>A text of several lines may be a spec, to which a value must not add a field.</summary>
    private static void RequirePlain(ValueReference reference, string value)
    {
        if (!value.All(letter => char.IsLetterOrDigit(letter) || SafeSigns.Contains(letter)))
            throw new ExpressionException($"{reference} is part of a longer text, so it takes only letters, digits and '{SafeSigns}'.");
    }

    /// <summary>A list takes a single value as its only item.</summary>
    private static object? Convert(object value, Type type)
    {
        var isList = type.IsGenericType && type.GetGenericArguments().Length == 1 && type.IsAssignableTo(typeof(IEnumerable));
        var isSingle = value is string text && !text.TrimStart().StartsWith('[');
        return Values.To(isList && isSingle ? new[] { value } : value, type);
    }
}
