using Masterplan.Rehearsal.Kubernetes.Api;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>A request with <c>kubectl --as</c> acts as another user, if its caller may impersonate that user and their groups.</summary>
internal static class Impersonation
{
    public static UserInfo UserOf(IHeaderDictionary headers, UserInfo caller, Func<UserInfo, AccessRequest, bool> allows)
    {
        var name = headers["Impersonate-User"].ToString();
        if (name.Length == 0)
            return caller;

        var account = UserInfo.ServiceAccountOf(name);
        if (account is null)
            Demand("users", "", name);
        else
            Demand("serviceaccounts", account.Value.Scope, account.Value.Name);

        var groups = headers["Impersonate-Group"].OfType<string>().ToList();
        foreach (var group in groups)
            Demand("groups", "", group);

        if (account is not null && groups.Count == 0)
            groups.AddRange(UserInfo.GroupsOfServiceAccounts(account.Value.Scope));
        var everybody = name == UserInfo.Anonymous.Name ? "system:unauthenticated" : "system:authenticated";
        return new UserInfo(name, [.. groups.Union([everybody])]);

        void Demand(string resource, string scope, string subject)
        {
            var request = new AccessRequest("impersonate", "", resource, "", scope, subject);
            if (!allows(caller, request))
                throw new ApiException(403, "Forbidden", request.Forbidden(caller));
        }
    }
}
