using System.IO.Compression;
using System.Text.Encodings.Web;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>
/// Writes and reads saved plans. People read the lines, and the host reads the seal.
/// The seal is encrypted, because a spec may contain passwords. It opens only with its own lines.
/// </summary>
internal sealed class PlanFiles(IDataProtector protector)
{
    private const int Format = 1;
    private const string Damaged = "It is damaged, or it is not a saved plan.";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        AllowDuplicateProperties = false,
    };

    public static ConfigurationException Refusal(string problem, string details = "")
    {
        var message = $"{problem} Make a new one with `apply --dry-run --out FILE`.{details}";
        return new([new(ApplyOperation.Plan.Path, message)], $"The saved plan cannot be applied. {message}");
    }

    public string Write(ReviewedPlan plan, IEnumerable<string> lines)
    {
        using var packed = new MemoryStream();
        using (var packer = new GZipStream(packed, CompressionLevel.Optimal))
            JsonSerializer.Serialize(packer, plan);

        var file = new Content(Format, plan.Cluster, [.. lines], Seal: null);
        var seal = ProtectorOf(file).Protect(packed.ToArray());
        return JsonSerializer.Serialize(file with { Seal = seal }, Json) + "\n";
    }

    public ReviewedPlan Read(string text)
    {
        var file = Parse(text);
        if (file?.MasterplanPlan > Format)
            throw Refusal("A newer release of Masterplan wrote it.");
        if (file is not { MasterplanPlan: Format, Seal: { } seal })
            throw Refusal(Damaged);

        try
        {
            var packed = new MemoryStream(ProtectorOf(file).Unprotect(seal));
            using var unpacker = new GZipStream(packed, CompressionMode.Decompress);
            return JsonSerializer.Deserialize<ReviewedPlan>(unpacker)!;
        }
        catch (CryptographicException)
        {
            throw Refusal("It was edited or damaged, the key ring was replaced since, or another installation of Masterplan wrote it.");
        }
    }

    private static Content? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<Content>(text, Json);
        }
        catch (JsonException)
        {
            throw Refusal(Damaged);
        }
    }

    private IDataProtector ProtectorOf(Content file)
    {
        var readable = JsonSerializer.SerializeToUtf8Bytes(file with { Seal = null });
        var digest = Convert.ToHexString(SHA256.HashData(readable));
        return protector.CreateProtector($"plan {digest}");
    }

    private sealed record Content(int MasterplanPlan, string? Cluster, string[]? Lines, byte[]? Seal);
}
