using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.Routing.Template;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>The requests that an endpoint accepts. Only their shape decides which of two paths is narrower.</summary>
public sealed class HttpPath(HttpEndpointStimulus endpoint)
{
    /// <summary>A value for a parameter that no path has as its literal text.</summary>
    private const string AnyValue = "?";

    private const int DeepestRest = 20;

    private readonly TemplateMatcher _matcher = new(new RouteTemplate(RoutePatternFactory.Parse(endpoint.Path.Trim('/'))), []);

    public int Parameters => _matcher.Template.Parameters.Count;

    internal RouteConstraints Constraints => field ??= new(_matcher.Template);

    private string Method => endpoint.Method;

    /// <summary>One request for each shape of the path, with and without its optional parts.</summary>
    private List<PathString> Examples => field ??= [.. Candidates().Distinct().Where(path => MatchShape(path, Method) is not null)];

    public RouteValueDictionary? Match(PathString path, string method) =>
        MatchShape(path, method) is { } values && Constraints.Admit(values) ? values : null;

    /// <summary>Of two endpoints that accept a request, the narrower one gets it.</summary>
    public bool IsNarrowerThan(HttpPath other) => other.Includes(this) && !Includes(other);

    /// <summary>The endpoints that together take all requests of this one. Empty if a request is left.</summary>
    internal List<HttpPath> HiddenBy(IEnumerable<HttpPath> others)
    {
        var rivals = others.Where(Includes).ToList();
        var isHidden = Examples.TrueForAll(path => rivals.Exists(rival => rival.MatchShape(path, Method) is not null));
        return isHidden ? rivals : [];
    }

    private static string Fill(IEnumerable<TemplatePart> parts) => string.Concat(parts.Select(part => part.Text ?? AnyValue));

    private bool Includes(HttpPath other) => other.Examples.TrueForAll(path => MatchShape(path, other.Method) is not null);

    private RouteValueDictionary? MatchShape(PathString path, string method)
    {
        var values = new RouteValueDictionary();
        return Method.Equals(method, StringComparison.OrdinalIgnoreCase) && _matcher.TryMatch(path, values) ? values : null;
    }

    private IEnumerable<PathString> Candidates()
    {
        var path = "";
        yield return "/";
        foreach (var segment in _matcher.Template.Segments)
        {
            // As in {name}.{extension?}
            if (segment.Parts is [_, .., { IsOptional: true }])
                yield return new($"{path}/{Fill(segment.Parts.SkipLast(2))}");

            path += $"/{Fill(segment.Parts)}";
            yield return new(path);
        }

        for (var depth = 0; depth < DeepestRest; depth++)
        {
            path += $"/{AnyValue}";
            yield return new(path);
        }
    }
}
