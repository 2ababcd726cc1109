using Masterplan.Operations.Setup;
using Masterplan.Server.Api;
using Masterplan.Server.Exports;

namespace Masterplan.Host.Commands;

internal static class SecretsCommand
{
    private static readonly Argument<string> Secret = new("secret") { Description = "The name in ${secret:NAME}." };

    public static Command Create() => new("secrets", "The secrets that a cluster's manifests and charts refer to: set, list, remove.")
    {
        CommonOptions.Create("set", "Store a secret from standard input.", CommonOptions.Cluster, Secret, CommonOptions.Server)
            .Changing(SetAsync),
        CommonOptions.Create("list", "List the names of the stored secrets.", CommonOptions.Cluster, CommonOptions.Server)
            .Asking(ListAsync),
        CommonOptions.Create("remove", "Delete a secret that the spec does not use.", CommonOptions.Cluster, Secret, CommonOptions.Server)
            .Changing((host, parsed, token) => host.DeleteAsync(PathOf(parsed), token)),
    };

    private static string PathOf(ParseResult parsed) => parsed.ClusterPath($"/secrets/{Uri.EscapeDataString(parsed.GetValue(Secret)!)}");

    private static async Task SetAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        await host.PostAsync(PathOf(parsed), new SecretRequest(ReadValue()), cancellationToken);
        Console.WriteLine($"The next {Hints.Code("bootstrap", parsed.GetValue(CommonOptions.Cluster)!)} applies the secret.");
        Console.WriteLine("Your own workflows use it at once.");
    }

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var names = await host.GetAsync<IReadOnlyList<string>>(parsed.ClusterPath("/secrets"), cancellationToken);
        foreach (var secret in names)
            parsed.Print(new { secret }, secret);
    }

    /// <summary>One line loses its line end, which echo adds. A text of several lines, such as a key, stays as it is.</summary>
    private static string ReadValue()
    {
        var text = Console.IsInputRedirected ? UserInput.Secret("The secret") : Passphrase.ReadHidden("Value: ");
        var line = text.TrimEnd('\r', '\n');
        return line.Contains('\n', StringComparison.Ordinal) ? text : line;
    }
}
