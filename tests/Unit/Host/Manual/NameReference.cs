using System.ComponentModel;
using System.Reflection;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Simulator.Checks;

namespace Masterplan.Host.Tests.Manual;

/// <summary>The names that scripts meet in JSON output, with their meanings.</summary>
internal static class NameReference
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    public static IEnumerable<Promise> Promises =>
        typeof(Promise).GetProperties(Statics).Select(property => property.GetValue(null)).OfType<Promise>();

    public static Markdown Invariants() => Table("`promise`", "invariant", Promises.Select(promise => (promise.Id, promise.Text)));

    public static Markdown Remedies() => Table("`when`", "applies if", ConstantsOf(typeof(Remedy)));

    public static Markdown Incidents() => Table("`cause`", "meaning", Causes.All.Select(cause =>
        (cause.Code, cause.GetType().GetCustomAttribute<DescriptionAttribute>().ShouldNotBeNull().Description)));

    private static IEnumerable<(string Name, string Text)> ConstantsOf(Type type) =>
        from field in type.GetFields(Statics)
        where field.IsLiteral
        let attribute = field.GetCustomAttribute<DescriptionAttribute>().ShouldNotBeNull($"{type.Name}.{field.Name} needs a description.")
        select ((string)field.GetRawConstantValue()!, attribute.Description);

    private static Markdown Table(string name, string meaning, IEnumerable<(string Name, string Text)> rows)
    {
        var page = new Markdown();
        var ordered = rows.OrderBy(row => row.Name, StringComparer.Ordinal);
        page.Table([name, meaning], ordered.Select(row => new[] { Markdown.Code(row.Name), row.Text }));
        return page;
    }
}
