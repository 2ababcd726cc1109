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

    public static string Render(string template, ActivityExecutionContext context, RuntimeOptions options)
    {
        try
        {
            return Parse(template).Render(new RenderParameters(CultureInfo.InvariantCulture)
            {
                LocalVariables = GlobalsOf(context),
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

    private static Hash GlobalsOf(ActivityExecutionContext context)
    {
        var globals = new Hash();
        foreach (var (name, value) in ExpressionGlobals.Of(context))
            globals[name] = Json.Values.Plain(value);
        return globals;
    }
}
