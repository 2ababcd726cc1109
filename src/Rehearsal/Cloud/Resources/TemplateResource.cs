using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>A private template is listed at once, but new instances wait for its import.</summary>
internal sealed partial class TemplateResource(CloudState state, OperationQueue queue, QuotaLimits quota, TimeProvider clock,
    Latencies.Pace pace) : IResource
{
    internal const string Kind = "template";
    internal const string Private = "private";

    public IEnumerable<Route> Routes =>
    [
        new("GET template", List),
        new("GET template/*", call => Shape(Find(call.Id, call.Zone) ?? throw Refusal.NotFound("Template"))),
        new("POST template", Register),
        new("DELETE template/*", Delete),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("register-template", CheckImage, o => state.Templates.Remove(o.Target)),
        new("delete-template", o => state.Templates.Remove(o.Target)),
    ];

    internal TemplateRecord? Find(Guid id, string zone) =>
        state.Templates.Find(id) is { } own && Zones.Shows(zone, own.Zone) ? own : PublicTemplates.All.FirstOrDefault(t => t.Id == id);

    private static JsonObject Shape(TemplateRecord template) => Reply.Of(template with { Zone = null, ReadyAt = null });

    private JsonObject List(Call call)
    {
        var all = call.Query["visibility"] == Private ? state.Templates.All.Where(t => call.Sees(t.Zone)) : PublicTemplates.All;
        var family = call.Query["family"].ToString();
        return Json.Of(("templates", Json.Array(all.Where(t => family.Length == 0 || t.Family == family).Select(Shape))));
    }

    private JsonObject Register(Call call)
    {
        var body = call.Body;
        var name = body.RequiredText("name");
        var url = body.RequiredText("url", 2048);
        var checksum = body.RequiredText("checksum");
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https"))
            throw Refusal.Bad("'url' is not an http(s) address");
        if (!Md5Pattern().IsMatch(checksum))
            throw Refusal.Bad("'checksum' is not an MD5 in hexadecimal");
        quota.Demand(QuotaLimits.Templates);
        var template = new TemplateRecord(Surroundings.Current.NewId(), name, Private, Reply.Now(clock))
        {
            Zone = call.Zone,
            Url = url,
            Checksum = checksum,
            SshKeyEnabled = body.Flag("ssh-key-enabled") ?? throw Refusal.Bad("'ssh-key-enabled' is required"),
            PasswordEnabled = body.Flag("password-enabled") ?? throw Refusal.Bad("'password-enabled' is required"),
            Description = body.Text("description"),
            DefaultUser = body.Text("default-user"),
            Version = body.Text("version"),
            Build = body.Text("build"),
            Maintainer = body.Text("maintainer"),
            BootMode = body.OneOf("boot-mode", "legacy", "uefi") ?? "legacy",
            ReadyAt = clock.GetUtcNow() + pace.ToReal(Durations.Template),
        };
        state.Templates.Put(template.Id, template);
        return queue.Start("register-template", template.Id, name, Durations.Template, Kind);
    }

    private JsonObject Delete(Call call)
    {
        var template = state.Templates.All.FirstOrDefault(t => t.Id == call.Id && call.Sees(t.Zone))
            ?? throw Refusal.NotFound("Template");
        return queue.Start("delete-template", template.Id, template.Name, Durations.Group, Kind);
    }

    private void CheckImage(OperationRecord operation)
    {
        var url = state.Templates.Find(operation.Target)?.Url ?? throw Refusal.NotFound("Template");
        if (CompressedPattern().IsMatch(url))
            throw Refusal.Bad("Registered Custom Template has failed: Invalid QCOW image: Wrong input parameters: the image is compressed");
    }

    [GeneratedRegex(@"^[0-9a-fA-F]{32}\z")]
    private static partial Regex Md5Pattern();

    [GeneratedRegex(@"\.(bz2|gz|xz|zst)\z")]
    private static partial Regex CompressedPattern();
}

internal static class PublicTemplates
{
    internal static IReadOnlyList<TemplateRecord> All { get; } =
    [
        Of("Linux Debian 12 (Bookworm) 64-bit", "linux debian", "12", "debian"),
        Of("Linux Debian 13 (Trixie) 64-bit", "linux debian", "13", "debian"),
        Of("Linux Ubuntu 22.04 LTS 64-bit", "linux ubuntu", "22.04", "ubuntu"),
        Of("Linux Ubuntu 24.04 LTS 64-bit", "linux ubuntu", "24.04", "ubuntu"),
        Of("Linux Rocky Linux 9 64-bit", "linux rocky", "9", "rockylinux"),
        Of("Linux Fedora CoreOS 42 64-bit", "linux fedora", "42", "core"),
    ];

    private static TemplateRecord Of(string name, string family, string version, string user) =>
        new(StableId.Of(name), name, "public", "2026-08-03T09:00:00Z")
        {
            Description = name,
            Family = family,
            Version = version,
            Build = "2026-08-03",
            Maintainer = "Exoscale",
            DefaultUser = user,
            BootMode = "uefi",
            Checksum = StableId.Of($"{name} image").ToString("N"),
        };
}
