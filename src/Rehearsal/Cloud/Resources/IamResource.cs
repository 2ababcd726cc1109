using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>Assumption: a role with keys cannot be deleted.</summary>
internal sealed class IamResource(CloudState state, OperationQueue queue, SignatureCheck signature, RoleCheck roles) : IResource
{
    private const string Kind = "iam-role";

    public IEnumerable<Route> Routes =>
    [
        new("GET iam-role", _ => Json.Of(("iam-roles", Json.Array(state.IamRoles.All.Select(Shape))))),
        new("GET iam-role/*", call => Shape(call.Id == roles.OwnKey.RoleId ? roles.OwnRole : Find(call.Id))),
        new("GET iam-organization-policy", _ => Json.Of(("default-service-strategy", "allow"), ("services", new JsonObject()))),
        new("POST iam-role", Create),
        new("PUT iam-role/*:policy", call => Put(Find(call.Id) with { Policy = call.Body.Json }, "update-iam-role-policy")),
        new("DELETE iam-role/*", Delete),
        new("GET api-key", _ => Json.Of(("api-keys", Json.Array(state.ApiKeys.All.Select(Shape))))),
        new("GET api-key/*", call => Shape(FindKey(call.Ids[0]))),
        new("POST api-key", CreateKey),
        new("DELETE api-key/*", DeleteKey),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("create-iam-role", Undo: o => state.IamRoles.Remove(o.Target)),
        new("update-iam-role-policy"),
        new("delete-iam-role", o => state.IamRoles.Remove(o.Target)),
    ];

    private static JsonObject Shape(IamRoleRecord role) => Json.Of(
        ("id", role.Id),
        ("name", role.Name),
        ("description", role.Description),
        ("editable", true),
        ("labels", Reply.Texts(role.Labels)),
        ("policy", JsonObject.Create(role.Policy)));

    private static JsonObject Shape(ApiKeyRecord key) => Json.Of(("key", key.Key), ("name", key.Name), ("role-id", key.RoleId));

    private IamRoleRecord Find(Guid id) => state.IamRoles.Find(id) ?? throw Refusal.NotFound("IAM role");

    private ApiKeyRecord FindKey(string key) =>
        key == roles.OwnKey.Key ? roles.OwnKey : state.ApiKeys.Find(key) ?? throw Refusal.NotFound("API key");

    private JsonObject Create(Call call)
    {
        var policy = call.Body.Nested("policy") ?? throw Refusal.Bad("'policy' is required");
        return Put(new(Surroundings.Current.NewId(), call.Body.RequiredText("name", 191), call.Body.Text("description"), policy.Json,
            call.Body.Labels() ?? new Dictionary<string, string>()), "create-iam-role");
    }

    private JsonObject Put(IamRoleRecord role, string command)
    {
        state.IamRoles.Put(role.Id, role);
        return queue.Start(command, role.Id, role.Name, Durations.Update, Kind);
    }

    private JsonObject Delete(Call call)
    {
        var role = Find(call.Id);
        if (state.ApiKeys.All.Any(k => k.RoleId == role.Id))
            throw Refusal.Conflict("IAM role is in use");
        return queue.Start("delete-iam-role", role.Id, role.Name, Durations.Update, Kind);
    }

    private JsonObject CreateKey(Call call)
    {
        var role = Find(Guid.TryParse(call.Body.RequiredText("role-id"), out var id) ? id : default);
        var key = new ApiKeyRecord(Credentials.NewKey(), call.Body.RequiredText("name"), role.Id);
        state.ApiKeys.Put(key.Key, key);
        var shape = Shape(key);
        shape["secret"] = signature.SecretOf(key.Key);
        return shape;
    }

    private JsonObject DeleteKey(Call call)
    {
        if (state.ApiKeys.Find(call.Ids[0]) is null)
            throw Refusal.NotFound("API key");
        state.ApiKeys.Remove(call.Ids[0]);
        return OperationShape.Done();
    }
}
