using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Certificates.Rotation;

/// <summary>The last request with one credential. The certificate is its SHA-256, and the pod is a uid. Either may be empty.</summary>
internal sealed record AuditedUse(string User, string Certificate, string Pod, DateTimeOffset At)
{
    private const string Log = "/var/log/kubernetes/audit/audit.log";
    private const string OfCertificates = "X509SHA256=";

    /// <summary>The log has up to 100 MB, so the master reduces it to one line for each credential.</summary>
    private const string LastUses = """
        match($0, /credential-id":\["[^"]*/) { last[substr($0, RSTART, RLENGTH)] = $0 } END { for (id in last) print last[id] }
        """;

    public static async Task<IEnumerable<AuditedUse>> ReadAsync(INode master, CancellationToken cancellationToken)
    {
        var lines = await master.MustRunAsync(cancellationToken, "awk", LastUses, Log);
        return lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse).OfType<AuditedUse>();
    }

    /// <summary>Null for a line that is still being written.</summary>
    public static AuditedUse? Parse(string line)
    {
        try
        {
            if (JsonSerializer.Deserialize<Entry>(line, JsonSerializerOptions.Web) is not { User.Extra: { } extra } entry)
                return null;

            var credential = Extra("credential-id");
            var certificate = credential.StartsWith(OfCertificates, StringComparison.Ordinal) ? credential[OfCertificates.Length..] : "";
            return new(entry.User.Username ?? "", certificate, Extra("pod-uid"), entry.RequestReceivedTimestamp);

            string Extra(string name) => extra.GetValueOrDefault($"authentication.kubernetes.io/{name}")?.FirstOrDefault() ?? "";
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record Entry(Caller? User, DateTimeOffset RequestReceivedTimestamp);

    private sealed record Caller(string? Username, Dictionary<string, string?[]?>? Extra);
}
