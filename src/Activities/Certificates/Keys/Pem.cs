using Org.BouncyCastle.X509;

namespace Masterplan.Activities.Certificates.Keys;

internal static class Pem
{
    public static string Write(string label, byte[] content) =>
        PemEncoding.WriteString(label, content) + "\n";

    public static X509Certificate ReadCertificate(string pem)
    {
        var base64 = pem[PemEncoding.Find(pem).Base64Data];
        return new(Convert.FromBase64String(base64));
    }

    public static ECDsa ReadKey(string pem)
    {
        var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key;
    }
}
