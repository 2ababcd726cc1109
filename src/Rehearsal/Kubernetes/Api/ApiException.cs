using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal sealed class ApiException(int code, string reason, string message, JsonObject? details = null) : Exception(message)
{
    public int Code { get; } = code;

    public string Reason { get; } = reason;

    public static ApiException NotFound(string groupResource, string name) =>
        new(404, "NotFound", $"{groupResource} \"{name}\" not found", DetailsOf(groupResource, name));

    public static ApiException Exists(string groupResource, string name) =>
        new(409, "AlreadyExists", $"{groupResource} \"{name}\" already exists", DetailsOf(groupResource, name));

    public static ApiException Conflict(string groupResource, string name, string why) =>
        new(409, "Conflict", $"Operation cannot be fulfilled on {groupResource} \"{name}\": {why}", DetailsOf(groupResource, name));

    public static ApiException UnknownResource() => new(404, "NotFound", "the server could not find the requested resource");

    public static ApiException BadRequest(string message) => new(400, "BadRequest", message);

    public static ApiException Invalid(string kind, string name, string field, string why) =>
        new(422, "Invalid", $"{kind} \"{name}\" is invalid: {field}: {why}",
            Json.Of(("name", name), ("kind", kind),
                ("causes", new JsonArray(Json.Of(("reason", "FieldValueInvalid"), ("message", why), ("field", field))))));

    public JsonObject ToStatus() => Json.Of(("kind", "Status"), ("apiVersion", "v1"), ("metadata", new JsonObject()), ("status", "Failure"),
        ("message", Message), ("reason", Reason), ("details", details?.DeepClone()), ("code", Code));

    public static JsonObject Success(int code, JsonObject? details = null) => Json.Of(
        ("kind", "Status"), ("apiVersion", "v1"), ("metadata", new JsonObject()), ("status", "Success"), ("details", details),
        ("code", code));

    private static JsonObject DetailsOf(string groupResource, string name)
    {
        var parts = groupResource.Split('.', 2);
        return Json.Of(("name", name), ("kind", parts[0]), ("group", parts.ElementAtOrDefault(1)));
    }
}
