namespace Masterplan.Activities.Clusters.Records;

/// <summary>What a change does. Records and saved plans contain these values, so none may change.</summary>
internal static class Verbs
{
    public const string Add = "add";
    public const string Apply = "apply";
    public const string Attach = "attach";
    public const string Authorize = "authorize";
    public const string Change = "change";
    public const string Compact = "compact";
    public const string Cordon = "cordon";
    public const string Correct = "correct";
    public const string Create = "create";
    public const string Defragment = "defragment";
    public const string Delete = "delete";
    public const string Detach = "detach";
    public const string Disarm = "disarm";
    public const string Encrypt = "encrypt";
    public const string Enforce = "enforce";
    public const string Evict = "evict";
    public const string Fence = "fence";
    public const string Install = "install";
    public const string Label = "label";
    public const string Link = "link";
    public const string Open = "open";
    public const string Protect = "protect";
    public const string Reboot = "reboot";
    public const string Register = "register";
    public const string Relax = "relax";
    public const string Release = "release";
    public const string Reload = "reload";
    public const string Remove = "remove";
    public const string Replace = "replace";
    public const string Reserve = "reserve";
    public const string Restart = "restart";
    public const string Restore = "restore";
    public const string Retain = "retain";
    public const string Return = "return";
    public const string Revoke = "revoke";
    public const string Run = "run";
    public const string Scale = "scale";
    public const string ScaleBack = "scale-back";
    public const string ScaleUp = "scale-up";
    public const string Start = "start";
    public const string Stop = "stop";
    public const string Store = "store";
    public const string Taint = "taint";
    public const string Take = "take";
    public const string Uncordon = "uncordon";
    public const string Untaint = "untaint";
    public const string Update = "update";
    public const string Upgrade = "upgrade";
    public const string Write = "write";
}
