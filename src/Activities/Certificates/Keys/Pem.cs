using Org.BouncyCastle.X509;

namespace Masterplan.Activities.Certificates.Keys;

internal static class Pem
{
    public static string Write(string label, byte[] content) =>
        PemEncoding.WriteString(label, content) + "\n";

    public static X509Certificate ReadCertificate(string pem) => new(ContentOf(pem));

    public static byte[] ContentOf(string pem) => Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);

    public static ECDsa ReadKey(string pem)
    {
        var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key;
    }
}
