using Acornima.Ast;
using Jint;
using Jint.Native.Object;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Elsa hands .NET values to a script, which can use their members. Here, they are plain data with the common members.</summary>
internal static partial class ScriptMembers
{
    /// <summary>Elsa's engine ignores the case of a member's first letter, but not that of a dictionary's key.</summary>
    private static readonly Prepared<Script> Support = Engine.PrepareScript("""
        (() => {
            const own = name => function (value) {
                Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
            };
            const define = (target, members, spell = name => [name, name[0].toLowerCase() + name.slice(1)]) => {
                for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(members)))
                    for (const key of spell(name).filter(key => !(key in target)))
                        Object.defineProperty(target, key, { ...member, enumerable: false, ...(member.get && { set: own(key) }) });
                return target;
            };

            define(Array.prototype, {
                get Count() { return this.length; },
                get Length() { return this.length; },
                Add(item) { this.push(item); },
                AddRange(items) { this.push(...items); },
                Clear() { this.length = 0; },
                Contains(item) { return this.includes(item); },
                IndexOf(item) { return this.indexOf(item); },
                Insert(index, item) { this.splice(index, 0, item); },
                Remove(item) { return this.includes(item) && !!this.splice(this.indexOf(item), 1); },
                RemoveAt(index) { this.splice(index, 1); },
                ToArray() { return [...this]; },
            });

            const duration = read => function () {
                const [, sign, days = 0, hours, minutes, seconds] = /^(-?)(?:(\d+)\.)?(\d\d):(\d\d):(\d\d(?:\.\d+)?)$/.exec(this) ?? [];
                return hours && read((sign ? -1000 : 1000) * (((days * 24 + +hours) * 60 + +minutes) * 60 + +seconds));
            };
            const units = { Days: [864e5, Infinity], Hours: [36e5, 24], Minutes: [6e4, 60], Seconds: [1e3, 60], Milliseconds: [1, 1e3] };
            for (const [name, [size, limit]] of Object.entries(units))
                define(String.prototype, Object.defineProperties({}, {
                    [name]: { configurable: true, get: duration(time => Math.trunc(time / size) % limit) },
                    ['Total' + name]: { configurable: true, get: duration(time => time / size) },
                }));

            return define({}, {
                get Count() { return Object.keys(this).length; },
                get Keys() { return Object.keys(this); },
                get Values() { return Object.values(this); },
                ContainsKey(key) { return Object.hasOwn(this, key); },
                ContainsValue(value) { return Object.values(this).includes(value); },
                Add(key, value) { this[key] = value; },
                Remove(key) { return Object.hasOwn(this, key) && delete this[key]; },
            }, name => [name]);
        })()
        """);

    /// <summary>Returns the prototype of dictionaries. Null if the script names no such member, which saves their definition.</summary>
    public static ObjectInstance? Define(Engine engine, string script) =>
        Offered().IsMatch(script) ? engine.Evaluate(Support).AsObject() : null;

    /// <summary>A missing method fails the run, but a missing property is silently undefined.</summary>
    public static IEnumerable<StepWarning> Warnings(WorkflowDrawing drawing) =>
        from expression in drawing.Expressions
        where expression.Type == "JavaScript" || (expression.Type == "Literal" && expression.Step.Type == "Elsa.RunJavaScript")
        from member in Missing().Matches(References.Text(expression.Node["value"]) ?? "").Select(found => found.Groups[1].Value).Distinct()
        select new StepWarning(
            expression.Step.Id,
            $"A script of the step '{expression.Step.Name}' reads '.{member}', which Elsa has on .NET values. "
                + "Scripts get plain data here, so it is undefined unless that data has such a field.");

    [GeneratedRegex("""
        \b(Count|Length|Keys|Values|Contains\w*|Add(Range)?|Clear|IndexOf|Insert|Remove(At)?|ToArray)\b
        | \b(Total)?(Days|Hours|Minutes|Seconds|Milliseconds)\b
        | \.(count|add(Range)?|clear|contains|insert|remove(At)?|toArray|total[A-Z]\w+|days|hours|minutes|(milli)?seconds)\b
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Offered();

    /// <summary>The properties of the requests, responses, files, addresses, durations and bytes that Elsa's steps return.</summary>
    [GeneratedRegex("""
        \.(StatusCode|IsSuccessStatusCode|ReasonPhrase|RequestMessage|QueryString|RouteValues|ContentType|ContentLength|FileName|Filename
        | AbsoluteUri|AbsolutePath|Ticks|Capacity|byteLength)\b
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Missing();
}
