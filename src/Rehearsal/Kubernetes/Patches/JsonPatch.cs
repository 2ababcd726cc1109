extern alias JsonEverything;

using Masterplan.Rehearsal.Kubernetes.Api;
using Patch = JsonEverything::Json.Patch.JsonPatch;

namespace Masterplan.Rehearsal.Kubernetes.Patches;

/// <summary>RFC 6902, with the API server's refusals.</summary>
internal static class JsonPatch
{
    public static JsonObject Apply(JsonObject target, JsonArray steps)
    {
        var patched = Read(steps).Apply(target);
        if (patched is { IsSuccess: true, Result: JsonObject result })
            return result;

        throw new ApiException(422, "Invalid", $"the server rejected our request due to an error in our request: {patched.Error}");
    }

    private static Patch Read(JsonArray steps)
    {
        try
        {
            return steps.Deserialize<Patch>()!;
        }
        catch (JsonException exception)
        {
            throw ApiException.BadRequest($"jsonpatch: {exception.Message}");
        }
    }
}
