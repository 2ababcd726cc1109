using System.Collections;
using System.Collections.ObjectModel;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>
/// The values that Liquid and dynamic C# can read. Each is parsed at its first use:
/// otherwise every round of a loop would parse all of the loop's items.
/// </summary>
internal static class ExpressionGlobals
{
    public static Dictionary<string, object?> Of(ActivityExecutionContext context, string text, Func<object?, object?> convert)
    {
        var variables = new Dictionary<string, Lazy<object?>>();
        foreach (var block in context.VisibleBlocks())
            variables.TryAdd(block.Variable.Name, new(() => convert(context.Read(block))));

        var inputs = new Dictionary<string, Lazy<object?>>();
        foreach (var (name, value) in context.ExpressionInput.Where(one => one.Value is not RawJson || text.Contains(one.Key)))
            inputs[name] = new(() => convert(Values.To<object>(value)));

        // DotLiquid needs the untyped IDictionary, which the wrapper adds.
        var instance = context.WorkflowExecutionContext.Instance;
        return new()
        {
            ["Variables"] = new ReadOnlyDictionary<string, object?>(new LazyMap(variables)),
            ["Input"] = new ReadOnlyDictionary<string, object?>(new LazyMap(inputs)),
            ["WorkflowInstanceId"] = instance.Id,
            ["WorkflowDefinitionId"] = instance.DefinitionId,
            ["CorrelationId"] = instance.CorrelationId,
        };
    }

    private sealed class LazyMap(Dictionary<string, Lazy<object?>> values) : IDictionary<string, object?>
    {
        public int Count => values.Count;

        public bool IsReadOnly => true;

        public ICollection<string> Keys => values.Keys;

        public ICollection<object?> Values => ReadAll().Values;

        public object? this[string key]
        {
            get => values[key].Value;
            set => throw new NotSupportedException();
        }

        public bool ContainsKey(string key) => values.ContainsKey(key);

        public bool TryGetValue(string key, out object? value)
        {
            value = values.GetValueOrDefault(key)?.Value;
            return ContainsKey(key);
        }

        public bool Contains(KeyValuePair<string, object?> item) => ReadAll().Contains(item);

        public void CopyTo(KeyValuePair<string, object?>[] array, int arrayIndex) => ReadAll().ToList().CopyTo(array, arrayIndex);

        public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => ReadAll().GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public void Add(string key, object? value) => throw new NotSupportedException();

        public void Add(KeyValuePair<string, object?> item) => throw new NotSupportedException();

        public bool Remove(string key) => throw new NotSupportedException();

        public bool Remove(KeyValuePair<string, object?> item) => throw new NotSupportedException();

        public void Clear() => throw new NotSupportedException();

        private Dictionary<string, object?> ReadAll() => values.ToDictionary(one => one.Key, one => one.Value.Value);
    }
}
