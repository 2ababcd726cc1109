using System.Buffers.Text;
using System.ComponentModel;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed partial record BastionSpec
{
    public const string Path = "access.bastion";

    [Description("The jump host's IPv4 address. The nodes admit SSH and API requests from it. Empty: Masterplan connects directly.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string Address { get; init; } = "";

    [Description("The port of its sshd.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public int Port { get; init; } = 22;

    [Description("The account there. It needs no shell, only TCP forwarding.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string User { get; init; } = "";

    [Description("Its public host key, as in ssh-ed25519 AAAA…. A line of ssh-keyscan will do.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string HostKey { get; init; } = "";

    [Description("A reference to the secret with the account's private key, as in ${secret:bastion}.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string PrivateKey { get; init; } = "";

    public bool IsUsed() => Address.Length > 0;

    /// <summary>The type and the key, without a host name or a comment. Empty if the field has none.</summary>
    internal string PublicHostKey() =>
        PublicKey().Match(HostKey) is { Success: true, Groups: var parts } && Base64.IsValid(parts[2].ValueSpan)
            ? $"{parts[1].Value} {parts[2].Value}"
            : "";

    internal IEnumerable<ConfigurationFault> Faults() =>
        this == new BastionSpec() ? [] : OfFields().Select(fault => fault with { Path = $"{Path}.{fault.Path}" });

    private IEnumerable<ConfigurationFault> OfFields()
    {
        if (!NetworkRules.IsNetwork($"{Address}/32"))
            yield return new("address", $"'{Address}' is not an IPv4 address. The firewall's rules need one, such as 198.51.100.7.");
        if (Port is < 1 or > 65535)
            yield return new("port", $"{Port} is not a port.");
        if (!UserName().IsMatch(User))
            yield return new("user", $"'{User}' is not the name of an account. Use 1 to 64 letters, digits and ._@-.");
        if (PublicHostKey().Length == 0)
            yield return new("hostKey", "Write the whole public key, as in ssh-ed25519 AAAA…. A fingerprint is not enough.");
        if (SecretReferences.NameOf(PrivateKey) is null)
            yield return new("privateKey", "Store the key with `masterplan secrets set CLUSTER NAME`, and write ${secret:NAME} here.");
    }

    [GeneratedRegex(@"(?:^|\s)(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(?:256|384|521)) +(AAAA[A-Za-z0-9+/=]{64,})(?:\s|\z)")]
    private static partial Regex PublicKey();

    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}\z")]
    private static partial Regex UserName();
}
