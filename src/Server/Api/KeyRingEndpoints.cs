using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

/// <summary>No route returns a key. An admin copies the ring on the server's machine.</summary>
internal static class KeyRingEndpoints
{
    public static void MapKeyRing(this IEndpointRouteBuilder api)
    {
        api.MapGet("/key-ring", (KeyRingReplacement ring) => ring.Describe()).Demand(AccessRole.Admin)
            .Answers<KeyRingStatus>("Which key of the key ring encrypts, and whether a replacement is unfinished.", 400);
        api.MapPost("/key-ring/rotate", BeginAsync).Audited("Add a key to the key ring")
            .Answers<KeyRingStatus>("Adds a key to the key ring. Nothing uses it until the replacement is completed.", 400);
        api.MapPost("/key-ring/complete", CompleteAsync).Audited("Complete the key ring's replacement")
            .Answers<KeyRingStatus>("Encrypts all secrets with the new key. Sessions and saved plans become invalid.", 400);
    }

    private static async Task<KeyRingStatus> BeginAsync(KeyRingReplacement ring, CancellationToken token)
    {
        await ring.BeginAsync(token);
        return ring.Describe();
    }

    private static async Task<KeyRingStatus> CompleteAsync(KeyRingReplacement ring, HostSetup setup, CancellationToken token)
    {
        await ring.CompleteAsync(hasOtherHosts: setup.Store.IsShared, token);
        return ring.Describe();
    }
}
