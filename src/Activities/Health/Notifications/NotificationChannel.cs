using System.Net.Mail;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Notifications;

/// <summary>A receiver of all notifications. Its address is a secret, because it often contains a token or a password.</summary>
internal sealed partial record NotificationChannel(string Name, string Kind, string Address)
{
    public const string Webhook = "webhook";
    public const string Slack = "slack";
    public const string Mail = "mail";

    private const int LongestAddress = 2_000;

    /// <summary>Signs the requests of a webhook.</summary>
    public string? SigningKey { get; init; }

    public string? From { get; init; }

    public IReadOnlyList<string> To { get; init; } = [];

    /// <summary>No fault repeats the address.</summary>
    public IEnumerable<ConfigurationFault> Faults()
    {
        if (!ValidName().IsMatch(Name))
            yield return new("name", $"'{Name}' is not a name of 1 to 40 lower-case letters, digits and dashes.");
        if (Kind is not (Webhook or Slack or Mail))
            yield return new("kind", $"'{Kind}' is none of {Webhook}, {Slack} and {Mail}.");
        if (Address.Length > LongestAddress)
            yield return new("address", $"It has {Address.Length:N0} characters; an address may have {LongestAddress:N0}.");
        foreach (var fault in Kind == Mail ? MailFaults() : WebFaults())
            yield return fault;
    }

    public override string ToString() => $"channel '{Name}'";

    [GeneratedRegex(@"\A[a-z0-9][a-z0-9-]{0,39}\z")]
    private static partial Regex ValidName();

    private static bool IsMailbox(string? text) => MailAddress.TryCreate(text, out var parsed) && parsed.Address == text;

    private Uri? Parse(params string[] schemes)
    {
        if (Address.Any(letter => char.IsWhiteSpace(letter) || char.IsControl(letter)))
            return null;
        return Uri.TryCreate(Address, UriKind.Absolute, out var url) && schemes.Contains(url.Scheme) && url.Host.Length > 0 ? url : null;
    }

    private IEnumerable<ConfigurationFault> WebFaults()
    {
        if (Parse("http", "https") is not { UserInfo: "" })
            yield return new("address", "It is not an http or https address without a user, such as https://example.org/hooks/TOKEN.");
        if (From is not null)
            yield return new("from", "Only mail has a sender.");
        if (To.Count > 0)
            yield return new("to", "Only mail has recipients.");
    }

    private IEnumerable<ConfigurationFault> MailFaults()
    {
        if (Parse("smtp", "smtps") is not { AbsolutePath: "/", Query: "" or "?tls=none", Fragment: "" } server)
        {
            yield return new("address", "It is not a mail server's address, such as smtp://USER:PASSWORD@mail.example.org:587. "
                + "Percent-encode the characters @ : / ? # % and spaces in a user or password.");
        }
        else if (server.UserInfo.Length > 0 && !server.UserInfo.Contains(':', StringComparison.Ordinal))
            yield return new("address", "It has a user but no password. Write smtp://USER:PASSWORD@HOST.");
        else if (server.Query.Length > 0 && (server.UserInfo.Length > 0 || server.Scheme == "smtps"))
            yield return new("address", "?tls=none is only for smtp:// without a password.");

        if (!IsMailbox(From))
            yield return new("from", $"'{From}' is not a mail address, such as masterplan@example.org.");
        if (To.Count == 0)
            yield return new("to", "Name at least one recipient.");
        foreach (var recipient in To.Where(recipient => !IsMailbox(recipient)))
            yield return new("to", $"'{recipient}' is not a mail address. Repeat the option for several.");
    }
}

internal sealed class NotificationChannels(ISecretStore store)
{
    private const string Folder = "notifications/";

    public IReadOnlyList<string> Names() => [.. store.List(Folder).Select(name => name[Folder.Length..]).Order(StringComparer.Ordinal)];

    public NotificationChannel? Find(string name) =>
        store.Read(Folder + name) is { } json ? JsonSerializer.Deserialize<NotificationChannel>(json) : null;

    public void Add(NotificationChannel channel)
    {
        var subject = $"The channel '{channel.Name}'";
        if (channel.Faults().ToList() is { Count: > 0 } faults)
            throw new ConfigurationException(subject, faults);

        var json = JsonSerializer.SerializeToUtf8Bytes(channel);
        if (!store.ReadOrAdd(Folder + channel.Name, () => json).SequenceEqual(json))
            throw new ConfigurationException(subject, "name", "It exists. Remove it first, or choose another name.");
    }

    /// <summary>Returns false if it does not exist.</summary>
    public bool Remove(string name)
    {
        if (!Names().Contains(name))
            return false;
        store.DeleteAll(Folder + name);
        return true;
    }
}

internal interface INotificationSender
{
    /// <summary>Throws <see cref="NotificationException"/>.</summary>
    Task SendAsync(NotificationChannel channel, Notice notice, CancellationToken cancellationToken);
}

/// <summary>The message never contains a channel's address.</summary>
internal sealed class NotificationException(string message) : MasterplanException(message, isTransient: true, exitCode: 1)
{
    private protected override Cause UsualCause => new Cause.NotificationFails();
}
