using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Migrations;

/// <summary>Releases up to 0.3.0 stored a change only as a sentence. The wording here is that of those releases.</summary>
internal static class ChangeSentences
{
    private static readonly Dictionary<string, string> Gerunds = new(StringComparer.Ordinal)
    {
        ["Adding"] = Verbs.Add,
        ["Applying"] = Verbs.Apply,
        ["Attaching"] = Verbs.Attach,
        ["Compacting"] = Verbs.Compact,
        ["Cordoning"] = Verbs.Cordon,
        ["Correcting"] = Verbs.Correct,
        ["Creating"] = Verbs.Create,
        ["Defragmenting"] = Verbs.Defragment,
        ["Deleting"] = Verbs.Delete,
        ["Detaching"] = Verbs.Detach,
        ["Evicting"] = Verbs.Evict,
        ["Installing"] = Verbs.Install,
        ["Labelling"] = Verbs.Label,
        ["Letting"] = Verbs.Disarm,
        ["Opening"] = Verbs.Open,
        ["Registering"] = Verbs.Register,
        ["Releasing"] = Verbs.Release,
        ["Removing"] = Verbs.Remove,
        ["Reserving"] = Verbs.Reserve,
        ["Restarting"] = Verbs.Restart,
        ["Returning"] = Verbs.Return,
        ["Scaling"] = Verbs.Scale,
        ["Starting"] = Verbs.Start,
        ["Stopping"] = Verbs.Stop,
        ["Tainting"] = Verbs.Taint,
        ["Uncordoning"] = Verbs.Uncordon,
        ["Untainting"] = Verbs.Untaint,
    };

    /// <summary>
    /// Recovers as much as decisions need. Any other subject is <see cref="Subjects.Other"/>.
    /// </summary>
    public static ChangeData Read(ChangeKind kind, string what)
    {
        if (kind != ChangeKind.Api)
            return what.Split(": ", 2) is [var node, var rest] ? OnNode(kind, node, rest) : OnNode(kind, null, what);
        if (what.Split(' ') is ["infra-etcd:", "reboot", "lock", var how, "for", var holder])
            return new(how == "taken" ? Verbs.Take : Verbs.Release, Subjects.RebootLock, "infra", Bare(holder));

        var words = what.Split(' ', 2);
        if (words.Length < 2 || !Gerunds.TryGetValue(words[0], out var verb))
            return new("other", Subjects.Other, what);

        var (subject, name) = SubjectOf(verb, words[1]);
        return new(verb, subject, name, Subjects.IsNamedAsNode(subject) ? name : null);
    }

    private static ChangeData OnNode(ChangeKind kind, string? node, string text) =>
        (kind, text.Split(' ')) switch
        {
            (ChangeKind.Restart, ["reboot"]) => new(Verbs.Reboot, Subjects.Machine, node ?? "", node),
            (ChangeKind.Restart, ["static", "pod", var pod]) => new(Verbs.Restart, Subjects.StaticPod, pod, node),
            (ChangeKind.Restart, [var unit, "stopped"]) => new(Verbs.Stop, Subjects.Unit, unit, node),
            (ChangeKind.Restart, _) => new(Verbs.Restart, Subjects.Unit, text, node),
            (_, [.. var path, "removed"]) => new(Verbs.Remove, Subjects.File, string.Join(' ', path), node),
            (_, [['/', ..], ..]) => new(Verbs.Write, Subjects.File, text, node),
            _ => new(Verbs.Write, Subjects.Other, text, node),
        };

    private static (string Kind, string Name) SubjectOf(string verb, string text) =>
        (verb, text.Split(' ')) switch
        {
            (_, [['/', ..]]) => (Subjects.ApiPath, text),
            (Verbs.Cordon or Verbs.Uncordon, ["node", var name]) => (Subjects.Node, Bare(name)),
            (Verbs.Create or Verbs.Delete or Verbs.Stop, ["instance", var name]) =>
                (Subjects.Instance, Bare(name)),
            (Verbs.Detach, ["volume", var name]) => (Subjects.Volume, Bare(name)),
            (Verbs.Create, ["security", "group", var name]) => (Subjects.SecurityGroup, Bare(name)),
            (Verbs.Create, ["anti-affinity", "group", var name]) => (Subjects.AntiAffinityGroup, Bare(name)),
            (Verbs.Create, ["IAM", "role", var name]) => (Subjects.IamRole, Bare(name)),
            (Verbs.Create, [[>= 'A' and <= 'Z', ..] kind, [not '\'', ..] name]) => (kind, name),
            (Verbs.Reserve, ["the", "elastic", "IP"]) => (Subjects.ElasticIp, Subjects.OfApi),
            (Verbs.Reserve, [_, "elastic", "IP", .., var owner]) => (Subjects.ElasticIp, Bare(owner)),
            _ => (Subjects.Other, text),
        };

    private static string Bare(string quoted) => quoted.Trim('\'');
}
