using DotLiquid;
using DotLiquid.Exceptions;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Templates see the workflow's variables and input as plain data, but neither files nor .NET.</summary>
internal static partial class LiquidTemplate
{
    private const int MaxIterations = 100_000;

    /// <summary>The parser needs quadratic time in the depth, and has no time limit.</summary>
    private const int MaxDepth = 100;

    public static string? SyntaxError(string template)
    {
        try
        {
            Parse(template);
            return null;
        }
        catch (LiquidException e)
        {
            return e.Message;
        }
    }

    public static IEnumerable<string> VariablesOf(string template) =>
        from markup in Markup().Matches(template)
        from use in Variable().Matches(markup.Groups["code"].Value)
        where use.Groups["name"].Success
        select use.Groups["name"].Value;

    private static Template Parse(string template)
    {
        var depth = 0;
        foreach (var tag in Tag().EnumerateMatches(template))
        {
            depth += template.AsSpan(tag.Index, tag.Length).TrimEnd().EndsWith("end") ? -1 : 1;
            if (depth > MaxDepth)
                throw new SyntaxException($"Blocks are nested deeper than {MaxDepth} levels.");
        }

        return Template.Parse(template);
    }

    [GeneratedRegex(@"\{%-?\s*(end|(if|ifchanged|unless|for|case|tablerow|capture|block|comment|raw)\b)")]
    private static partial Regex Tag();

    [GeneratedRegex(@"\{%-?\s*(raw|comment)\b.*?\bend\1|\{[{%](?<code>.*?)[%}]\}", RegexOptions.Singleline)]
    private static partial Regex Markup();

    [GeneratedRegex("""(?<![\w.])Variables(\.(?<name>\w+(-\w+)*)|\[['"](?<name>[^'"]*)['"])|"[^"]*"|'[^']*'""")]
    private static partial Regex Variable();

    public static string Render(string template, ActivityExecutionContext context, RuntimeOptions options)
    {
        try
        {
            return Parse(template).Render(new RenderParameters(CultureInfo.InvariantCulture)
            {
                LocalVariables = GlobalsOf(context, template),
                ErrorsOutputMode = ErrorsOutputMode.Rethrow,
                MaxIterations = MaxIterations,
                Timeout = (int)options.ScriptTimeout.TotalMilliseconds,
            });
        }
        catch (Exception e) when (e is LiquidException or TimeoutException)
        {
            throw new ExpressionException($"The Liquid template failed: {e.Message}", e);
        }
    }

    private static Hash GlobalsOf(ActivityExecutionContext context, string template)
    {
        var globals = new Hash();
        foreach (var (name, value) in ExpressionGlobals.Of(context, template, Json.Values.Plain))
            globals[name] = value;
        return globals;
    }
}
