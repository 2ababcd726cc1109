namespace Masterplan.Activities.Health.Traffic;

/// <summary>The things that users do with a cluster. Each is a kind of path, and a part.</summary>
internal static class UsageKinds
{
    public const string ApiAddress = "api-address";
    public const string IngressAddress = "ingress-address";
    public const string LoadBalancer = "load-balancer";
    public const string NodePort = "node-port";
    public const string HostPort = "pod-port";
    public const string Route = "route";
    public const string Outbound = "outbound";
    public const string OutsideName = "outside-name";
    public const string Creation = "creation";
    public const string Write = "write";
    public const string Policy = "policy";
    public const string Conversion = "conversion";
    public const string Extension = "extension";
    public const string Leader = "leader";
    public const string Permission = "permission";
    public const string Controller = "controller";
    public const string Room = "room";
    public const string Capacity = "capacity";
    public const string Start = "start";
    public const string Log = "log";
    public const string Exec = "exec";
    public const string Kubectl = "kubectl";
    public const string Secret = "secret";
    public const string Token = "token";
}
