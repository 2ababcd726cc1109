using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class CertificatesCommand
{
    public static OtherUse Use() =>
        new(Operation.Of<RenewalOperation>(), [], ShowAsync) { Summary = "Show the certificates of a cluster, or renew them." };

    private static async Task<int> ShowAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var name = parsed.GetValue(CommonOptions.Cluster)!;
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
        var held = await host.GetAsync<IReadOnlyList<CertificateLine>>(parsed.ClusterPath("/certificates"), cancellationToken);
        parsed.Print(held, () => Write(name, held));
        return ExitCodes.Success;
    }

    private static void Write(string cluster, IReadOnlyList<CertificateLine> held)
    {
        if (held.Count == 0)
        {
            Console.WriteLine($"No certificates were issued yet; {Hints.Code("bootstrap", cluster)} issues them.");
            return;
        }

        Output.PrintTable(["HOLDER", "HOLDS", "FIRST TO EXPIRE", "EXPIRES", "DAYS"],
            from one in held
            group one by one.Holder into all
            let first = all.First()
            select new[] { all.Key, $"{all.Count()}", first.Certificate, $"{first.NotAfter:yyyy-MM-dd}", $"{first.Days}" });
        Console.WriteLine(CertificateLife.Advise(cluster, held[0].Days));
    }
}
