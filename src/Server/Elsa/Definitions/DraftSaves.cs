using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>Studio saves a draft after every edit. The audit log gets one entry an hour while the same person works on it.</summary>
internal sealed class DraftSaves : IAuditRepeats, IEndpointFilter
{
    private static readonly TimeSpan Sitting = TimeSpan.FromHours(1);

    /// <summary>The last recorded save of each workflow.</summary>
    private readonly ConcurrentDictionary<string, Recorded> _recorded = new(StringComparer.Ordinal);

    /// <summary>The workflow that the request saves. Null for another request, or a new workflow.</summary>
    public static string? DefinitionOf(HttpContext context) => context.Features.Get<Save>()?.DefinitionId;

    /// <summary>Set if the request only moves steps of a shipped workflow. A draft would keep releases from updating it.</summary>
    public static WorkflowDefinition? RearrangedBy(HttpContext context) => context.Features.Get<Save>()?.Rearranged;

    public async Task<bool> IsRepeatAsync(HttpContext context)
    {
        if (!context.User.IsAtLeast(AccessRole.Admin) || await ReadAsync(context.Request) is not { } save)
            return false;

        var isRepeat = _recorded.TryGetValue(save.DefinitionId, out var last)
            && !save.Publishes
            && last.Who == context.User.Identity!.Name
            && NowOf(context) - last.At < Sitting
            && (await DraftAsync(context, save))?.Id == last.VersionId;
        isRepeat |= save.Rearranged is not null;
        context.Features.Set(save with { IsRepeat = isRepeat });
        return isRepeat;
    }

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (http.Features.Get<Save>() is not { IsRepeat: false, Publishes: false } save)
            return await next(context);

        var before = await DraftAsync(http, save);
        var result = await next(context);
        if (await DraftAsync(http, save) is not { } draft)
            return result;

        _recorded[save.DefinitionId] = new(http.User.Identity!.Name!, draft.Id, NowOf(http));
        // A new version is named by the comparison of versions.
        if (before?.Id == draft.Id)
            AuditTrail.Describe($"Save the draft {DefinitionAudit.Title(draft)}");
        return result;
    }

    private static DateTimeOffset NowOf(HttpContext context) => context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow();

    private static async Task<DefinitionSummary?> DraftAsync(HttpContext context, Save save)
    {
        var filter = new DefinitionFilter { DefinitionIds = [save.DefinitionId], Version = VersionOptions.Latest };
        var latest = await context.RequestServices.GetRequiredService<IDefinitionCatalog>().ListAsync(filter);
        return latest.Items is [{ IsPublished: false } draft] ? draft : null;
    }

    private static async Task<Save?> ReadAsync(HttpRequest request)
    {
        request.EnableBuffering();
        try
        {
            var body = await Body.ReadObjectAsync(request);
            var id = References.Text((body["model"] as JsonObject)?["definitionId"]);
            if (string.IsNullOrEmpty(id))
                return null;

            var (save, services) = (new Save(id, References.IsTrue(body["publish"])), request.HttpContext.RequestServices);
            if (save.Publishes || services.GetRequiredService<Release>().Find(id) is null)
                return save;
            var models = services.GetRequiredService<DefinitionModel>();
            return save with { Rearranged = await models.FindRearrangedAsync(id, body["model"]!.AsObject()) };
        }
        catch (Exception exception) when (exception is RequestRefusedException or BadHttpRequestException or IOException)
        {
            // The endpoint meets the same fault, and answers it.
            return null;
        }
        finally
        {
            request.Body.Position = 0;
        }
    }

    private sealed record Recorded(string Who, string VersionId, DateTimeOffset At);

    private sealed record Save(string DefinitionId, bool Publishes)
    {
        public bool IsRepeat { get; init; }

        public WorkflowDefinition? Rearranged { get; init; }
    }
}
