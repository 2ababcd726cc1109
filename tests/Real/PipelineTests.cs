using System.Text.Json;
using Masterplan.Lab.Linux;
using Masterplan.Real.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Real;

/// <summary>A pipeline deploys the witness's page with curl, and with a key for only that workflow.</summary>
[Trait("Length", "long")]
public sealed class PipelineTests(RealCluster cluster) : RealTests(cluster)
{
    /// <summary>Another name of the image that the page has.</summary>
    private const string GoodImage = "haproxy:3.2.31-alpine";

    private const string BadImage = "haproxy:0.0.0-missing";
    private const int HttpError = 22;

    private string _key = "";

    [RealFact]
    public async Task One_curl_gets_the_result_of_a_deployment_also_after_a_crash()
    {
        await Cluster.BuildOnceAsync(isNewVersion: true);
        await PublishAsync();

        await using (var server = await Server.StartAsync(Lab, _key))
        {
            (await CurlAsync(server, GoodImage)).ShouldBe((0, $"hello runs {GoodImage}."));
            (await ImageAsync()).ShouldBe(GoodImage);

            var lost = CurlAsync(server, BadImage);
            await Wait.UntilAsync(async () => await ImageAsync() == BadImage, () => "The bad image was not set.");
            await server.KillAsync();
            (await lost).Code.ShouldNotBe(0);
        }

        await using var next = await Server.StartAsync(Lab, _key);
        var refused = await CurlAsync(next, BadImage);

        refused.Code.ShouldBe(HttpError, refused.Body);
        refused.Body.ShouldMatch("ErrImagePull|ImagePullBackOff");
        (await ImageAsync()).ShouldBe(GoodImage);
        (await CurlAsync(next, BadImage)).ShouldBe(refused);
        (await CurlAsync(next, GoodImage)).ShouldBe((0, $"hello runs {GoodImage}."));
        var runs = (await Lab.PrintAsync("runs", "--search", "Deploy")).Split('\n').Where(line => line.Contains("Deploy and roll back"));
        runs.Select(line => line.Contains("failed")).ShouldBe([true, false]);
        await Cluster.ShouldHaveServedAsync();
    }

    private async Task PublishAsync()
    {
        var folder = Directory.CreateDirectory(Path.Combine(Lab.Cloud.Folder, "runbooks")).FullName;
        var template = File.ReadAllText(Repository.PathOf("runbooks/deploy.json"));
        File.WriteAllText($"{folder}/deploy.json", template.Replace("00:05:00", "00:01:00", StringComparison.Ordinal));
        await Lab.RunAsync("workflows", "apply", folder);
        _key = (await Lab.PrintAsync("keys", "add", "ci", "--workflow", "deploy")).Trim();
    }

    private Task<string> ImageAsync() =>
        Cluster.KubectlAsync("get", "deployment", "hello", "-o", "jsonpath={.spec.template.spec.containers[0].image}");

    private async Task<(int Code, string Body)> CurlAsync(Server server, string image)
    {
        var (code, body, _) = await Tool.TryAsync(
            "curl", "--silent", "--noproxy", "*", "--fail-with-body",
            "-H", $"Authorization: ApiKey {_key}", "-H", $"Idempotency-Key: {image}",
            "--json", JsonSerializer.Serialize(new { cluster = Name, deployment = "hello", image }),
            $"{server.Address}workflows/deploy");
        Lab.Timeline.Note($"curl ended with {code}: {body}");
        return (code, body);
    }
}
