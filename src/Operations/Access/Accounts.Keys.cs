using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Access;

/// <summary>
/// One round of SHA-256 is enough, because a key is 256 random bits.
/// A key with a workflow's id can only call the endpoints of that workflow.
/// </summary>
internal sealed record ApiKey(string Name, AccessRole Role, string Hash, string? Workflow = null)
{
    /// <summary>The person for whom the key acts. Null for the keys of release 0.5.0 and earlier.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Creator { get; init; }

    /// <summary>Null allows all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Clusters { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PlanOnly { get; init; }

    public bool IsClusterAdmin() => Role == AccessRole.Admin && Clusters is not null;

    public bool HasExpired(DateTimeOffset now) => now >= ExpiresAt;
}

/// <summary>The optional parts of a new key.</summary>
internal sealed record KeyTerms(string? Creator = null, ClusterLimit? Limit = null, int? Days = null, bool PlanOnly = false)
{
    public const int LongestDays = 3_650;

    public IEnumerable<ConfigurationFault> Faults(AccessRole role, string? workflow)
    {
        var isClusterAdmin = role == AccessRole.Admin && workflow is null;
        foreach (var fault in (isClusterAdmin ? Limit?.FaultsOfNames() : Limit?.Faults(role)) ?? [])
            yield return fault;
        if (Days is < 1 or > LongestDays)
            yield return new("days", $"A key is valid for 1 to {LongestDays} days, not {Days}.");
        if (PlanOnly && role != AccessRole.Operator)
            yield return new("planOnly", "A key for plans has the role operator.");
        if (PlanOnly && workflow is not null)
            yield return new("planOnly", "A key for one workflow makes no plans. Choose one of the two limits.");
    }
}

internal sealed partial class Accounts
{
    public static string SecretOf(ApiKey key) => $"api-keys/{key.Hash}";

    /// <summary>Also finds a key that has expired.</summary>
    public ApiKey? FindKey(string secret)
    {
        var hash = Hash(secret);
        return List.Keys.FirstOrDefault(key => key.Hash == PrefixOf(key) + hash);
    }

    /// <summary>Checks a signature in GitHub's form. Only limited keys are stored, and can sign.</summary>
    public ApiKey? FindSigner(byte[] body, string signature) => List.Keys.FirstOrDefault(key =>
    {
        if (key.Workflow is null || !key.Hash.StartsWith(PrefixOf(key), StringComparison.Ordinal))
            return false;
        if (secrets.Read(SecretOf(key)) is not { } secret)
            return false;
        var expected = "sha256=" + Convert.ToHexStringLower(HMACSHA256.HashData(secret, body));
        return CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(signature));
    });

    public async Task<string> AddKeyAsync(string name, AccessRole role, string? workflow = null, KeyTerms? terms = null)
    {
        terms ??= new();
        Refuse($"The API key '{name}'", [.. Faults(name, role), .. terms.Faults(role, workflow)]);
        var secret = RandomText();
        var key = new ApiKey(name, role, Hash: "", workflow)
        {
            Creator = terms.Creator,
            Clusters = terms.Limit?.Clusters,
            ExpiresAt = terms.Days is { } days ? clock.GetUtcNow().AddDays(days) : null,
            PlanOnly = terms.PlanOnly,
        };
        key = key with { Hash = PrefixOf(key) + Hash(secret) };
        if (workflow is not null)
            secrets.Write(SecretOf(key), Encoding.UTF8.GetBytes(secret));
        if (await store.ChangeAsync(Add))
            return secret;

        secrets.DeleteAll(SecretOf(key));
        throw new ConfigurationException($"The API key '{name}'", "name",
            "A key with this name exists already. Remove it first, or choose another name.");

        AccessList Add(AccessList list) =>
            list.Keys.Any(one => IsNamed(one.Name, name)) ? list : list with { Keys = [.. list.Keys, key] };
    }

    public Task<bool> RemoveKeyAsync(string name)
    {
        foreach (var key in List.Keys.Where(key => IsNamed(key.Name, name)))
            secrets.DeleteAll(SecretOf(key));
        return store.ChangeAsync(
            list => list with { Keys = [.. list.Keys.Where(key => !IsNamed(key.Name, name))] });
    }

    private async Task RemoveKeysOfAsync(IEnumerable<UserAccount> leaving)
    {
        var names = leaving.Select(user => user.Name).ToList();
        foreach (var key in List.Keys.Where(key => names.Contains(key.Creator, StringComparer.OrdinalIgnoreCase)))
            await RemoveKeyAsync(key.Name);
    }

    /// <summary>An earlier release may fetch the key from a bucket. It must not recognize one whose limit it would ignore.</summary>
    private static string PrefixOf(ApiKey key) => key switch
    {
        { Clusters: not null, Role: AccessRole.Admin } => "cluster-admin-",
        { Clusters: not null } or { ExpiresAt: not null } or { PlanOnly: true } => "restricted-",
        { Workflow: not null } => "limited-",
        _ => "",
    };
}
