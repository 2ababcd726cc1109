using System.Collections.Concurrent;
using System.Reflection;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.Http;

/// <summary>A request with its answer. Both may contain secrets. The status is null if no answer came.</summary>
internal sealed record ExoscaleCall(string Method, string Path, int? Status, string? Request, string Answer)
{
    /// <summary>Why the client did not expect this answer. Null if it did.</summary>
    public string? Unexpected { get; init; }

    internal static ExoscaleCall Failed(string method, string path, string? request, ExoscaleException fault)
    {
        var isUsual = fault.Kind == ExoscaleErrorKind.NotFound && method is "GET" or "DELETE" && path.Contains('/');
        return new(method, path, (int?)fault.StatusCode, request, fault.Message)
        {
            Unexpected = isUsual ? null : $"an error of the kind {fault.Kind}",
        };
    }
}

/// <summary>Finds the parts of an answer that parse, but do not fit the client's types.</summary>
internal static class Surprises
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> Required = new();

    /// <summary>A converter has no other way to its caller. Parsing never leaves its thread.</summary>
    [field: ThreadStatic]
    public static string? UnknownValue { get; set; }

    public static string? Of(object parsed)
    {
        if (UnknownValue is { } value)
            return value;
        if (parsed is Operation { IsPending: false, State: not OperationState.Success })
            return "an operation that has not succeeded";

        var missing = Array.Find(Required.GetOrAdd(parsed.GetType(), RequiredOf), field => field.GetValue(parsed) is null);
        return missing is null ? null : $"no value for {missing.Name}";
    }

    private static PropertyInfo[] RequiredOf(Type type)
    {
        var nullability = new NullabilityInfoContext();
        var fields = type.GetProperties(BindingFlags.Public | BindingFlags.Instance);
        return Array.FindAll(fields, field => field.CanWrite && nullability.Create(field).ReadState == NullabilityState.NotNull);
    }
}
