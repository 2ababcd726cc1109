using System.ComponentModel.DataAnnotations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Masterplan.Runtime.Activities.Http;

[Activity(
    "Elsa", "HTTP", "Start the workflow with an HTTP request, such as a webhook, or wait for one.", DisplayName = "HTTP Endpoint",
    Kind = ActivityKind.Trigger)]
public sealed class HttpEndpoint : Activity<object?>, ITrigger, IOffersOutcomes
{
    public const string TypeName = "Elsa.HttpEndpoint";

    [Required]
    [Input(Description = "The path below /workflows/. Use {name} for route parameters.")]
    public Input<string> Path { get; set; } = default!;

    [Input(
        Description = "The accepted methods.", UIHint = InputUIHints.CheckList, Options = new[] { "GET", "POST", "PUT", "PATCH", "DELETE" },
        DefaultValue = new[] { "GET" })]
    public Input<ICollection<string>?> SupportedMethods { get; set; } = new(new Expression("Literal", null));

    [Input(
        DisplayName = "Input fields", UIHint = InputUIHints.MultiText,
        Description = "Required inputs, and their fields in the body, as Node=commonLabels.node.")]
    public Input<ICollection<string>?> InputFields { get; set; } = new(new Expression("Literal", null));

    [Input(
        DisplayName = "Only if", UIHint = InputUIHints.MultiText,
        Description = "Values that the body must have to start a run, as status=firing.")]
    public Input<ICollection<string>?> OnlyIf { get; set; } = new(new Expression("Literal", null));

    /// <summary>Only the value false allows anonymous requests. In Elsa, a definition without the member allows them too.</summary>
    [Input(Description = "Require a user or an API key with the policy's role.", Category = "Security", DefaultValue = true)]
    public Input<bool> Authorize { get; set; } = new(true);

    [Input(
        Description = "The required role.", Category = "Security", UIHint = InputUIHints.DropDown,
        Options = new[] { "Viewer", "Operator", "Admin" })]
    public Input<string> Policy { get; set; } = new("Operator");

    [Input(Description = "How long a caller waits for the response before it gets the run's ID, at most six hours. "
        + "Empty: five seconds, or until a step has to wait.")]
    public Input<TimeSpan?> RequestTimeout { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The largest request, in bytes.", Category = "Upload")]
    public Input<long?> RequestSizeLimit { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The largest file, in bytes.", Category = "Upload")]
    public Input<long?> FileSizeLimit { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The accepted file extensions. Empty accepts all.", Category = "Upload", UIHint = InputUIHints.MultiText)]
    public Input<ICollection<string>?> AllowedFileExtensions { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The refused file extensions.", Category = "Upload", UIHint = InputUIHints.MultiText)]
    public Input<ICollection<string>?> BlockedFileExtensions { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "The accepted MIME types of files. Empty accepts all.", Category = "Upload", UIHint = InputUIHints.MultiText)]
    public Input<ICollection<string>?> AllowedMimeTypes { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "Continue at 'Request too large' instead of refusing the request.", Category = "Outcomes")]
    public bool ExposeRequestTooLargeOutcome { get; set; }

    [Input(Description = "Continue at 'File too large' instead of refusing the request.", Category = "Outcomes")]
    public bool ExposeFileTooLargeOutcome { get; set; }

    [Input(Description = "Continue at 'Invalid file extension' instead of refusing the request.", Category = "Outcomes")]
    public bool ExposeInvalidFileExtensionOutcome { get; set; }

    [Input(Description = "Continue at 'Invalid file MIME type' instead of refusing the request.", Category = "Outcomes")]
    public bool ExposeInvalidFileMimeTypeOutcome { get; set; }

    [Output(Description = "The files: names, types and sizes.")]
    public Output<ICollection<HttpFileData>>? Files { get; set; }

    [Output(Description = "The first file.")]
    public Output<HttpFileData>? File { get; set; }

    [Output(Description = "The body, parsed if it is JSON or a form.")]
    public Output<object?>? ParsedContent { get; set; }

    [Output(Description = "The route parameters.")]
    public Output<IDictionary<string, object?>>? RouteData { get; set; }

    [Output(Description = "The query, without credentials.")]
    public Output<IDictionary<string, object?>>? QueryStringData { get; set; }

    [Output(Description = "The headers, without credentials.")]
    public Output<IDictionary<string, object?>>? Headers { get; set; }

    IReadOnlyCollection<string>? IOffersOutcomes.OfferedOutcomes => ["Done", .. Exposed];

    /// <summary>Whether it requires a caller in every run, because no expression decides that.</summary>
    internal bool IsAlwaysClosed => Authorize.Expression is { Type: "Literal", Value: true or null or "" };

    private IEnumerable<string> Exposed => new[]
    {
        (ExposeRequestTooLargeOutcome, HttpLimits.RequestTooLarge),
        (ExposeFileTooLargeOutcome, HttpLimits.FileTooLarge),
        (ExposeInvalidFileExtensionOutcome, HttpLimits.InvalidExtension),
        (ExposeInvalidFileMimeTypeOutcome, HttpLimits.InvalidMimeType),
    }.Where(outcome => outcome.Item1).Select(outcome => outcome.Item2);

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (context.IsTriggerOfWorkflow && context.WorkflowInput.ContainsKey(HttpRequestData.InputKey))
            await OnRequestAsync(context);
        else
            foreach (var stimulus in Stimuli(context))
                context.CreateBookmark(new CreateBookmarkArgs { Stimulus = stimulus, Callback = OnRequestAsync });
    }

    IEnumerable<object> ITrigger.GetTriggerPayloads(ActivityExecutionContext context)
    {
        var fields = Pairs(context.Get(InputFields), "Node=commonLabels.node");
        var conditions = Pairs(context.Get(OnlyIf), "status=firing");
        var isOpen = IsOpen(context);
        if (isOpen && fields.Count > 0)
            throw new FormatException("An open endpoint takes no inputs. Switch on 'Authorize'.");

        var declared = context.WorkflowExecutionContext.Graph.Workflow.Inputs.Select(input => input.Name);
        var unknown = string.Join(", ", fields.Keys.Except(declared));
        if (unknown.Length > 0)
            throw new FormatException($"'Input fields' names inputs that the workflow lacks: {unknown}.");

        var filled = isOpen ? null : fields;
        return Stimuli(context).Select(one => one with { InputFields = filled, OnlyIf = conditions });
    }

    private static Dictionary<string, string> Pairs(ICollection<string>? entries, string example)
    {
        var pairs = new Dictionary<string, string>();
        foreach (var entry in entries ?? [])
        {
            var parts = (entry ?? "").Split('=', 2, StringSplitOptions.TrimEntries);
            if (parts is not [{ Length: > 0 } name, { Length: > 0 } value])
                throw new FormatException($"'{entry}' is not a name and a value. Write it as {example}.");
            if (!pairs.TryAdd(name, value))
                throw new FormatException($"'{name}' is listed twice. Remove one entry.");
        }

        return pairs;
    }

    private List<HttpEndpointStimulus> Stimuli(ActivityExecutionContext context)
    {
        var path = HttpEndpointStimulus.PathOf(context.Get(Path));
        var methods = context.Get(SupportedMethods) is { Count: > 0 } supported ? supported : ["GET"];
        var authorizes = !IsOpen(context);
        return [.. methods.Select(method => method.ToLowerInvariant()).Distinct()
            .Select(method => new HttpEndpointStimulus(path, method, authorizes, context.Get(Policy), context.Get(RequestTimeout)))];
    }

    /// <summary>An empty value would be converted to false.</summary>
    private bool IsOpen(ActivityExecutionContext context) =>
        !context.Get(Authorize) && context.Evaluate(Authorize.Expression, typeof(object)) is not (null or "");

    private async ValueTask OnRequestAsync(ActivityExecutionContext context)
    {
        var request = HttpRequestData.Of(context)
            ?? throw new FaultException(
                "NoRequest", "HTTP", "Resume", $"'{context.DisplayName}' waits for a request, but was resumed in another way.");
        context.WorkflowExecutionContext.SetProperty(HttpRequestData.PropertyKey, request.Id);
        if (context.WasResumed)
            context.WorkflowExecutionContext.SetProperty(KeptAnswer.LaterKey, request.Id);

        var broken = HttpLimits.Broken(this, context, request);
        if (broken is not null && !Exposed.Contains(broken))
        {
            var refusal = new HttpAnswer(HttpLimits.StatusOf(broken), "text/plain", broken, new Dictionary<string, string>());
            KeptAnswer.TryGive(context, request.Id, refusal);
            throw new FaultException("Refused", "HTTP", "Limit", $"{broken}: {request.Method} {request.Path}.");
        }

        SetOutputs(context, request);
        await context.CompleteActivityWithOutcomesAsync(broken ?? "Done");
    }

    private void SetOutputs(ActivityExecutionContext context, HttpRequestData request)
    {
        context.Set(Result, context.WorkflowInput[HttpRequestData.InputKey]);
        context.Set(ParsedContent, request.Content);
        context.Set(Files, request.Files.ToList());
        context.Set(File, request.Files.Count > 0 ? request.Files[0] : null);
        context.Set(RouteData, Map(request.RouteData));
        context.Set(QueryStringData, Map(request.Query));
        context.Set(Headers, Map(request.Headers));

        // The step's record would have two more copies of a large body.
        if (context.OutputValues[nameof(Result)] is RawJson)
        {
            context.OutputValues[nameof(Result)] = request with { Content = null };
            context.OutputValues[nameof(ParsedContent)] = $"{request.Size} bytes, which this record omits";
        }
    }

    private static Dictionary<string, object?> Map(IReadOnlyDictionary<string, string> values) =>
        values.ToDictionary(pair => pair.Key, pair => (object?)pair.Value);
}

/// <summary>
/// The path starts with a slash, without the base path. The method is in lower case. The default policy is Operator, and the default
/// timeout is the host's.
/// </summary>
public sealed partial record HttpEndpointStimulus(
    string Path, string Method, bool Authorize, string? Policy, TimeSpan? RequestTimeout) : IKeyedStimulus
{
    /// <summary>
    /// Paths in the body, by input. Null if requests fill no inputs: the endpoint is open,
    /// or was published by a release without this feature.
    /// </summary>
    public IReadOnlyDictionary<string, string>? InputFields { get; init; }

    /// <summary>The values that start a run, by their paths in the body.</summary>
    public IReadOnlyDictionary<string, string>? OnlyIf { get; init; }

    /// <summary>Neither the name of a route parameter nor the case of letters matters.</summary>
    object IKeyedStimulus.Key => new { Path = FreePart().Replace(Path, "{$1").ToLowerInvariant(), Method };

    internal static string PathOf(string? text)
    {
        var path = (text ?? "").Trim().Trim('/');
        if (path.Length == 0)
            throw new FormatException("An HTTP endpoint needs a path.");
        if (path.Contains("//", StringComparison.Ordinal))
            throw new FormatException($"The path '{text}' has an empty part.");
        try
        {
            RoutePatternFactory.Parse(path);
            return $"/{path}";
        }
        catch (RoutePatternException e)
        {
            throw new FormatException($"'{text}' is not a valid path: {e.Message}", e);
        }
    }

    [GeneratedRegex(@"\{(\*{0,2})\w+")]
    private static partial Regex FreePart();
}
