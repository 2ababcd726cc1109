using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>
/// The roles that clients and components of a rehearsal need, each with its subjects and rules. A rule is written as
/// <c>verbs|groups|resources</c>. If the group is <c>/</c>, the resources are paths.
/// </summary>
internal static class BootstrapRoles
{
    private const string Read = "get,list,watch";
    private const string Write = "create,delete,deletecollection,patch,update";

    // The roles for people follow Kubernetes 1.34, for the kinds that the rehearsal serves.
    private const string View = $"""
        {Read}||configmaps,endpoints,events,limitranges,serviceaccounts,namespaces,namespaces/status,pods,pods/log,pods/status
        {Read}||services,services/status,persistentvolumeclaims,persistentvolumeclaims/status,resourcequotas,resourcequotas/status
        {Read}||replicationcontrollers,replicationcontrollers/scale,replicationcontrollers/status
        {Read}|apps|controllerrevisions,daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status
        {Read}|apps|replicasets,replicasets/scale,replicasets/status,statefulsets,statefulsets/scale,statefulsets/status
        {Read}|autoscaling|horizontalpodautoscalers,horizontalpodautoscalers/status
        {Read}|batch|cronjobs,cronjobs/status,jobs,jobs/status
        {Read}|discovery.k8s.io|endpointslices
        {Read}|networking.k8s.io|ingresses,ingresses/status,networkpolicies
        {Read}|policy|poddisruptionbudgets,poddisruptionbudgets/status
        """;

    private const string Edit = $"""
        {Read},{Write}||secrets,pods/attach,pods/exec,pods/portforward
        {Write}||configmaps,events,persistentvolumeclaims,pods,replicationcontrollers,replicationcontrollers/scale,serviceaccounts,services
        create||pods/eviction,serviceaccounts/token
        impersonate||serviceaccounts
        {Write}|apps|daemonsets,deployments,deployments/scale,replicasets,replicasets/scale,statefulsets,statefulsets/scale
        {Write}|autoscaling|horizontalpodautoscalers
        {Write}|batch|cronjobs,jobs
        {Read},{Write}|coordination.k8s.io|leases
        {Write}|networking.k8s.io|ingresses,networkpolicies
        {Write}|policy|poddisruptionbudgets
        """;

    private const string Table = $"""
        cluster-admin Group:system:masters
        *|*|*
        *|/|*

        system:discovery Group:system:authenticated
        get|/|/api,/api/*,/apis,/apis/*,/healthz,/livez,/readyz,/openapi,/openapi/*,/version,/version/

        system:basic-user Group:system:authenticated
        create|authorization.k8s.io|selfsubjectaccessreviews,selfsubjectrulesreviews
        create|authentication.k8s.io|selfsubjectreviews

        system:public-info-viewer Group:system:authenticated,Group:system:unauthenticated
        get|/|/healthz,/livez,/readyz,/version,/version/

        system:node-proxier User:system:kube-proxy
        get,list,watch||services,endpoints,nodes
        create,patch,update|,events.k8s.io|events
        list,watch|discovery.k8s.io,networking.k8s.io|endpointslices,servicecidrs

        system:kubelet-api-admin
        get,list,watch,proxy||nodes
        *||nodes/proxy,nodes/log,nodes/metrics,nodes/spec,nodes/stats,nodes/configz,nodes/healthz,nodes/pods

        system:kube-scheduler User:system:kube-scheduler
        create,patch,update|,events.k8s.io|events
        create,get,list,update,watch|coordination.k8s.io|leases
        get,list,watch||nodes,replicationcontrollers,services,persistentvolumeclaims,persistentvolumes,namespaces
        delete,get,list,watch||pods
        create||bindings,pods/binding
        patch,update||pods/status
        get,list,watch|apps,policy,storage.k8s.io|*
        create|authentication.k8s.io,authorization.k8s.io|tokenreviews,subjectaccessreviews

        system:kube-controller-manager User:system:kube-controller-manager
        create,patch,update|,events.k8s.io|events
        *|coordination.k8s.io|leases
        create,delete,get,update||secrets,serviceaccounts,serviceaccounts/token
        create|authentication.k8s.io,authorization.k8s.io|tokenreviews,subjectaccessreviews
        get,list,watch|*|*

        system:controller:deployment-controller User:system:serviceaccount:kube-system:deployment-controller
        create,delete,get,list,update,watch|apps|replicasets

        system:controller:replicaset-controller User:system:serviceaccount:kube-system:replicaset-controller
        create,delete,get,list,update,watch||pods

        system:controller:endpointslice-controller User:system:serviceaccount:kube-system:endpointslice-controller
        create,delete,get,list,update,watch|discovery.k8s.io|endpointslices

        system:volume-scheduler User:system:kube-scheduler
        get,list,watch,patch,update||persistentvolumes,persistentvolumeclaims

        system:auth-delegator
        create|authentication.k8s.io,authorization.k8s.io|tokenreviews,subjectaccessreviews

        view
        {View}

        edit
        {View}
        {Edit}

        admin
        {View}
        {Edit}
        create|authorization.k8s.io|localsubjectaccessreviews
        {Read},{Write}|rbac.authorization.k8s.io|roles,rolebindings
        """;

    public static IEnumerable<(string Plural, JsonObject Value)> All()
    {
        foreach (var role in Table.Split("\n\n").Select(r => r.Split('\n')))
        {
            var words = role[0].Split(' ');
            yield return ("clusterroles", Json.Of(("metadata", Metadata(words[0])), ("rules", Json.Array(role.Skip(1).Select(Rule)))));
            if (words.Length > 1)
                yield return ("clusterrolebindings", Binding(words[0], words[1].Split(',')));
        }
    }

    private static JsonObject Metadata(string name) => Json.Of(
        ("name", name),
        ("labels", Json.Of(("kubernetes.io/bootstrapping", "rbac-defaults"))),
        ("annotations", Json.Of(("rbac.authorization.kubernetes.io/autoupdate", "true"))));

    private static JsonObject Binding(string role, string[] subjects) => Json.Of(
        ("metadata", Metadata(role)),
        ("roleRef", Json.Of(("apiGroup", "rbac.authorization.k8s.io"), ("kind", "ClusterRole"), ("name", role))),
        ("subjects", Json.Array(subjects.Select(s => s.Split(':', 2))
            .Select(s => Json.Of(("apiGroup", "rbac.authorization.k8s.io"), ("kind", s[0]), ("name", s[1]))))));

    private static JsonObject Rule(string text)
    {
        var parts = text.Split('|').Select(part => Json.Texts(part.Split(','))).ToList();
        return (string?)parts[1][0] == "/" ? Json.Of(("verbs", parts[0]), ("nonResourceURLs", parts[2]))
            : Json.Of(("verbs", parts[0]), ("apiGroups", parts[1]), ("resources", parts[2]));
    }
}
