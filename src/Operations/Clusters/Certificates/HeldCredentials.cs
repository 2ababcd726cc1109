using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Access;

namespace Masterplan.Operations.Clusters.Certificates;

/// <summary>Reads from the audit log which credentials a person or an API key has received, and which of them still work.</summary>
internal sealed class HeldCredentials(
    Persons persons, Accounts accounts, ClusterRegistry registry, ClusterSecrets secrets, NotificationChannels channels, TimeProvider clock)
{
    public const string ReadKubeconfig = "Read the kubeconfig";
    public const string ReadAllKeys = "Read a backup with the cluster's keys";
    public const string ReadSshKey = "Read the SSH key";
    public const string LogInToNode = "Log in to a node";
    public const string AddUser = "Add a user";
    public const string SetPassword = "Set a password";
    public const string AddChannel = "Add a channel";

    /// <summary>The last one to expire for each cluster and holder: those that were fetched, and those that name the holder.</summary>
    /// <param name="holder">A person, or an API key by its name in the audit log.</param>
    public async Task<List<KubeconfigLine>> KubeconfigsAsync(string holder)
    {
        var lines = new List<KubeconfigLine>();
        var entries = await persons.EntriesAsync("kubeconfig");
        foreach (var entry in entries.Where(entry => entry.Kubeconfig is not null || entry.What == ReadKubeconfig))
        {
            // Release 0.5.0 has not recorded the validity.
            var issued = entry.Kubeconfig ?? new(entry.Who, entry.At.AddDays(ClusterKubeconfig.LongestDays));
            var hasAllKeys = entry.What == ReadAllKeys;
            if (entry.Cluster is not { } cluster || (issued.ExpiresAt <= clock.GetUtcNow() && !hasAllKeys))
                continue;

            var isTheirs = Persons.AreSame(issued.Holder, holder) || await IsOfAsync(entry, holder);
            if (isTheirs && await IsTrustedAsync(cluster, entry.At))
                lines.Add(new(cluster, issued.Holder, issued.ExpiresAt) { HasAllKeys = hasAllKeys });
        }

        return [.. lines.OrderByDescending(line => line.ExpiresAt).DistinctBy(line => (line.Cluster, line.Holder, line.HasAllKeys))];
    }

    /// <summary>The credentials that never expire.</summary>
    public async Task<List<KnownSecretLine>> SecretsAsync(string holder) =>
        [.. await SshKeysAsync(holder), .. await PasswordsAsync(holder), .. await SigningKeysAsync(holder)];

    /// <summary>`ssh` gets the private key too, because the client connects to the node itself.</summary>
    private async Task<IEnumerable<KnownSecretLine>> SshKeysAsync(string holder)
    {
        var clusters = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var entry in await EntriesAsync(ReadSshKey, LogInToNode))
        {
            if (entry.Cluster is null || clusters.Contains(entry.Cluster))
                continue;
            if (await IsOfAsync(entry, holder) && await IsTrustedAsync(entry.Cluster, entry.At))
                clusters.Add(entry.Cluster);
        }

        return clusters.Select(cluster => new KnownSecretLine(KnownSecretLine.SshKey, cluster));
    }

    private async Task<IEnumerable<KnownSecretLine>> PasswordsAsync(string holder)
    {
        var entries = await EntriesAsync(AddUser, SetPassword);
        var lines = new List<KnownSecretLine>();
        foreach (var user in accounts.List.Users.Where(user => !Persons.AreSame(user.Name, holder)))
        {
            if (await IsOfAsync(entries.Find(entry => IsAbout(entry, user.Name)), holder))
                lines.Add(new(KnownSecretLine.Password, user.Name));
        }

        return lines;
    }

    private async Task<IEnumerable<KnownSecretLine>> SigningKeysAsync(string holder)
    {
        var entries = await EntriesAsync(AddChannel);
        var lines = new List<KnownSecretLine>();
        foreach (var channel in channels.Names().Where(name => channels.Find(name)?.SigningKey is not null))
        {
            if (await IsOfAsync(entries.Find(entry => IsAbout(entry, channel)), holder))
                lines.Add(new(KnownSecretLine.SigningKey, channel));
        }

        return lines;
    }

    /// <summary>The log has the name only in its words, as in "Add a user: ada as Admin".</summary>
    private static bool IsAbout(AuditEntry entry, string name)
    {
        var (detail, start) = (entry.Detail?.Split("; ")[0], $"{entry.What}: {name}");
        string[] endings = ["", $" ({NotificationChannel.Webhook})", .. Enum.GetNames<AccessRole>().Select(role => $" as {role}")];
        return endings.Any(ending => Persons.AreSame(detail, start + ending));
    }

    /// <summary>Newest first.</summary>
    private async Task<List<AuditEntry>> EntriesAsync(params string[] actions)
    {
        var entries = new List<AuditEntry>();
        foreach (var action in actions)
            entries.AddRange((await persons.EntriesAsync(action)).Where(entry => entry.What == action));

        return [.. entries.OrderByDescending(entry => entry.At)];
    }

    private async Task<bool> IsOfAsync(AuditEntry? entry, string holder) =>
        entry is not null && (entry.Who == holder || Persons.AreSame(await persons.OfAsync(entry.Who, entry.At), holder));

    /// <summary>A completed rotation, or a new cluster of the same name, has only younger authorities and a younger SSH key.</summary>
    private async Task<bool> IsTrustedAsync(string cluster, DateTimeOffset issuedAt)
    {
        if (await registry.FindAsync(cluster) is not { } known || known.CreatedAt > issuedAt)
            return false;

        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(secrets.Trusted(cluster));
        return authorities.Any(authority => authority.NotBefore.ToUniversalTime() <= issuedAt);
    }
}

/// <summary>The holder is the name in the certificate.</summary>
internal sealed record KubeconfigLine(string Cluster, string Holder, DateTimeOffset ExpiresAt)
{
    [Description("It came with `backup --out`, beside all keys of the cluster.")]
    public bool HasAllKeys { get; init; }

    public string Warning()
    {
        if (HasAllKeys)
            return $"They have written out a backup with all keys of cluster '{Cluster}'. `masterplan rotate {Cluster}` replaces the keys.";

        return $"Their kubeconfig in the name of '{Holder}' for cluster '{Cluster}' may be valid until "
            + $"{ExpiresAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC. Only `masterplan rotate {Cluster}` ends it sooner.";
    }
}

internal sealed record KnownSecretLine(
    [property: Description("ssh-key, password or signing-key.")] string Kind,
    [property: Description("The cluster, the user or the notification channel.")] string Of)
{
    public const string SshKey = "ssh-key";
    public const string Password = "password";
    public const string SigningKey = "signing-key";

    public string Warning() => Kind switch
    {
        SshKey => $"They have received the SSH key of cluster '{Of}', which never expires. `masterplan rotate {Of}` replaces it.",
        Password => $"They have set the password of the user '{Of}'. `masterplan users password {Of}` replaces it.",
        _ => $"They have received the signing key of the channel '{Of}'. Remove the channel and add it again for a new key.",
    };
}
