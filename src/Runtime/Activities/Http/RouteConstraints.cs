using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Constraints;
using Microsoft.AspNetCore.Routing.Template;
using Microsoft.Extensions.Options;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>The constraints in a path, such as <c>{count:range(1,5)}</c>.</summary>
internal sealed class RouteConstraints
{
    private static readonly Lazy<DefaultInlineConstraintResolver> Resolver = new(CreateResolver);

    private readonly IDictionary<string, IRouteConstraint> _byParameter = new Dictionary<string, IRouteConstraint>(StringComparer.Ordinal);

    public RouteConstraints(RouteTemplate template)
    {
        var constrained = template.Parameters.Where(parameter => parameter.InlineConstraints.Any()).ToList();
        if (constrained.Count == 0)
            return;

        var builder = new RouteConstraintBuilder(Resolver.Value, template.TemplateText!);
        foreach (var parameter in constrained)
        {
            if (parameter.IsOptional)
                builder.SetOptional(parameter.Name!);
            foreach (var inline in parameter.InlineConstraints)
                Add(builder, parameter.Name!, inline.Constraint);
        }

        _byParameter = builder.Build();
    }

    /// <summary>The first constraint that does not exist, or has wrong arguments. It admits no value.</summary>
    public string? Invalid { get; private set; }

    public bool Admit(RouteValueDictionary values) =>
        Invalid is null && _byParameter.All(one => one.Value.Match(null, null, one.Key, values, RouteDirection.IncomingRequest));

    private static DefaultInlineConstraintResolver CreateResolver()
    {
        var options = new RouteOptions();
        options.SetParameterPolicy<LinearRegexConstraint>("regex");
        return new(Options.Create(options), new ServiceCollection().BuildServiceProvider());
    }

    private void Add(RouteConstraintBuilder builder, string parameter, string constraint)
    {
        try
        {
            builder.AddResolvedConstraint(parameter, constraint);
        }
        catch (Exception fault) when (fault is InvalidOperationException or RouteCreationException)
        {
            Invalid ??= constraint;
        }
    }

    /// <summary>A path is matched before its caller is known, so no value may take long.</summary>
    private sealed class LinearRegexConstraint(string pattern)
        : RegexRouteConstraint(new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant));
}
