using Jint;
using Jint.Native;
using Jint.Runtime;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>The variables of one script. It gets each list or object once, and its changes are stored at its end.</summary>
internal sealed class ScriptVariables(Engine engine, ScriptValues values, ActivityExecutionContext activity)
{
    private readonly Dictionary<string, (JsValue Live, object? Stored)> _held = [];
    private readonly HashSet<string> _offered = [];
    private readonly JsObject _container = new(engine);

    /// <summary>Defines the global <c>variables</c>, and returns the names in it.</summary>
    public IEnumerable<string> Define()
    {
        engine.SetValue("variables", _container);
        foreach (var block in activity.VisibleBlocks())
            Offer(block.Variable.Name);
        return _offered;
    }

    public JsValue Get(string name)
    {
        if (_held.TryGetValue(name, out var held))
            return held.Live;
        if (!_offered.Contains(name))
            return _container.HasOwnProperty(name) ? _container.Get(name) : JsValue.Null;

        var stored = activity.GetVariable(name);
        var live = values.ToScript(stored);

        // Elsa makes a plain object of an untyped variable, whose fields a script may test before it sets them.
        if (activity.FindBlock(name)?.Variable.Type is { IsGenericType: true })
            values.WithMembers(live);
        _held[name] = (live, stored);
        return live;
    }

    public void Set(string name, JsValue value)
    {
        var plain = values.ToPlain(value);
        Store(name, plain);
        Offer(name);

        // Other values are read again, because the variable's type may have converted them.
        var isText = activity.FindBlock(name)!.Variable.Type == typeof(string);
        if (plain is List<object?> or Dictionary<string, object?> && !isText)
            _held[name] = (value, plain);
        else
            _held.Remove(name);
    }

    public void StoreChanges()
    {
        foreach (var (name, (live, stored)) in _held.Where(one => one.Value.Live.IsObject()).ToList())
        {
            var plain = values.ToPlain(live);
            if (!AreSame(plain, stored))
                Store(name, plain);
        }

        var names = _container.GetOwnPropertyKeys(Types.String).Select(key => key.ToString());
        foreach (var added in names.Where(name => !_offered.Contains(name)))
            Store(added, values.ToPlain(_container.Get(added)));
    }

    /// <summary>JavaScript sorts fields whose names are numbers, which is no change.</summary>
    private static bool AreSame(object? plain, object? stored) => (plain, stored) switch
    {
        (List<object?> now, List<object?> before) =>
            now.Count == before.Count && now.Zip(before).All(pair => AreSame(pair.First, pair.Second)),
        (Dictionary<string, object?> now, Dictionary<string, object?> before) =>
            now.Count == before.Count
            && now.All(one => before.TryGetValue(one.Key, out var old) && AreSame(one.Value, old)),
        (long now, double before) => now == before,
        _ => Equals(plain, stored),
    };

    private void Offer(string name)
    {
        if (_offered.Add(name))
            JavaScriptGlobals.Accessor(engine, _container, name, () => Get(name), value => Set(name, value));
    }

    private void Store(string name, object? value)
    {
        try
        {
            activity.SetVariable(name, value);
        }
        catch (FormatException e)
        {
            throw new ExpressionException($"The script gave the variable '{name}' a value of the wrong type. {e.Message}", e);
        }
    }
}
