using System.Security.Cryptography;
using Masterplan.Activities.Nodes.Artifacts;

namespace Masterplan.Activities.Tests.Nodes.Artifacts;

public sealed class PinnedDownloadsTests
{
    private const string Url = "https://mirror.example.org/definition.yaml";

    private static readonly byte[] Content = "kind: CustomResourceDefinition"u8.ToArray();

    [Theory]
    [InlineData("SHA256", "SHA-256")]
    [InlineData("SHA512", "SHA-512")]
    public async Task A_file_is_compared_with_either_kind_of_checksum(string algorithm, string name)
    {
        using var downloads = new PinnedDownloads(new Mirror());
        var token = TestContext.Current.CancellationToken;
        var right = Convert.ToHexStringLower(CryptographicOperations.HashData(new(algorithm), Content));
        var wrong = new string('0', right.Length);

        (await downloads.ReadAsync(Url, right, login: null, token)).ShouldBe(Content);

        var refusal = await Should.ThrowAsync<DownloadException>(() => downloads.ReadAsync(Url, wrong, login: null, token));
        refusal.Message.ShouldContain($"does not have the {name}");
    }

    private sealed class Mirror : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new ByteArrayContent(Content) });
    }
}
