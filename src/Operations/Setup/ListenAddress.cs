using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

internal static class ListenAddress
{
    private const string Option = "The option --urls";

    /// <summary>Passwords and cookies cross no network unencrypted, unless an option allows it.</summary>
    public static string Check(string url, bool hasCertificate, bool isInsecureAllowed)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https"))
            throw new ConfigurationException(Option, "", $"'{url}' is not an http or https address, as http://127.0.0.1:5080.");
        if (uri.Scheme == "https" && !hasCertificate)
            throw new ConfigurationException(Option, "", $"'{url}' needs a certificate. Name its files with --certificate and --key.");
        if (uri.Scheme == "http" && !IsLoopback(uri) && !isInsecureAllowed)
            throw new ConfigurationException(
                Option, "", $"'{url}' is not a loopback address, and passwords would cross the network unencrypted. Use https with "
                    + "--certificate and --key, or loopback behind a proxy that speaks TLS, or say --insecure-http.");
        return url.TrimEnd('/');
    }

    private static bool IsLoopback(Uri uri) =>
        uri.Host == "localhost" || IPAddress.TryParse(uri.Host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address);
}

internal sealed record ServerCertificate(X509Certificate2 Leaf, X509Certificate2Collection Chain)
{
    public static ServerCertificate? Read(FileInfo? certificate, FileInfo? key, TimeProvider clock)
    {
        if (certificate is null && key is null)
            return null;
        if (certificate is null || key is null)
            throw new ConfigurationException("The options --certificate and --key", "", "They belong together; one of them is missing.");
        foreach (var file in new[] { certificate, key }.Where(file => !file.Exists))
            throw new ConfigurationException("The options --certificate and --key", "", $"There is no file '{file.FullName}'.");
        try
        {
            var leaf = X509Certificate2.CreateFromPemFile(certificate.FullName, key.FullName);
            if (leaf.NotAfter.ToUniversalTime() < clock.GetUtcNow())
                throw new ConfigurationException("The option --certificate", "",
                    $"The certificate in '{certificate.FullName}' ended on {leaf.NotAfter:yyyy-MM-dd}.");
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(certificate.FullName);
            return new(leaf, chain);
        }
        catch (CryptographicException exception)
        {
            throw new ConfigurationException("The options --certificate and --key", "",
                $"'{certificate.FullName}' and '{key.FullName}' are no certificate with its key in PEM: {exception.Message}");
        }
    }
}
