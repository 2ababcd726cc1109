using Masterplan.Activities.Certificates.Keys;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class KubeconfigCommand
{
    private static readonly Option<bool> Path =
        CommonOptions.Of<bool>("--path", null, "Write it to a file that only you can read, and print the file's path.");
    private static readonly Option<string> For = CommonOptions.Of("--for", "PERSON",
        "The user name in the certificate, which the API servers log (default: your own).", _ => Environment.UserName);
    private static readonly Option<int> Days =
        CommonOptions.Days("The certificate's validity in days. Kubernetes cannot revoke it.", standard: 1);
    private static readonly Option<bool> SignIn = CommonOptions.Of<bool>("--sign-in", null,
        "Create a kubeconfig without a certificate, with which kubectl signs in at the spec's identity provider (access.oidc). "
            + "Needs the kubectl plugin oidc-login.");
    private static readonly Option<string?> Proxy = CommonOptions.Of<string?>("--proxy", "URL",
        "Let kubectl use a proxy, such as socks5://127.0.0.1:1080 of `ssh -D 1080` on the bastion.");

    public static Command Create() => new Command("kubeconfig", "Create a kubeconfig with an administrator's certificate of its own.")
    {
        CommonOptions.Cluster, Path, For, Days, SignIn, Proxy, CommonOptions.Server,
    }.Asking(RunAsync, writesFolder: true);

    public static Command SshKey() => new Command("ssh-key", "Print the private key with which the user core logs in to every node.")
    {
        CommonOptions.Cluster, CommonOptions.Server,
    }.Asking(async (host, parsed, token) =>
        Console.WriteLine((await host.TextAsync(parsed.ClusterPath("/ssh-key"), token)).TrimEnd()), writesFolder: true);

    private static async Task RunAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        // A wrong address is refused before a certificate is issued.
        var proxy = parsed.GetValue(Proxy);
        if (proxy is not null)
            _ = Kubeconfig.WithProxy("", proxy);

        var asked = parsed.GetValue(SignIn) ? "/sign-in"
            : $"?person={Uri.EscapeDataString(parsed.GetValue(For)!)}&days={parsed.GetValue(Days)}";
        var text = await host.TextAsync(parsed.ClusterPath($"/kubeconfig{asked}"), cancellationToken);
        if (proxy is not null)
            text = Kubeconfig.WithProxy(text, proxy);

        Console.WriteLine(parsed.GetValue(Path) ? Write(parsed, text) : text.TrimEnd());
    }

    private static string Write(ParseResult parsed, string text)
    {
        var folder = new DataFolder(DataFolder.Choose(parsed.GetValue(CommonOptions.Data)));
        Platform.CreatePrivateFolder(folder.Kubeconfigs);
        var path = folder.KubeconfigOf(parsed.GetValue(CommonOptions.Cluster)!);
        var temporary = $"{path}.{System.IO.Path.GetRandomFileName()}.new";
        using (var file = new FileStream(temporary, Platform.PrivateFile()))
            file.Write(Encoding.UTF8.GetBytes(text));
        File.Move(temporary, path, overwrite: true);
        return path;
    }
}
