using System.Net;
using System.Text;
using Masterplan.Exoscale.Http;

namespace Masterplan.Rehearsal.Tests.Cloud;

public sealed class InstanceSizeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stopped_instance_gets_a_larger_disk_and_a_related_type()
    {
        await using var cloud = await TestCloud.StartAsync();
        var id = await cloud.CreateInstanceAsync();
        var types = (await cloud.Api.InstanceTypes.ListAsync(Token)).ToDictionary(type => type.Name, type => type.Id);
        (await PutAsync(cloud, $"{id}:resize-disk", "disk-size", "80")).ShouldBe(HttpStatusCode.BadRequest);
        await cloud.DoneAsync(cloud.Api.Instances.StopAsync(id, Token));

        (await PutAsync(cloud, $"{id}:resize-disk", "disk-size", "20")).ShouldBe(HttpStatusCode.BadRequest);
        (await PutAsync(cloud, $"{id}:scale", "instance-type", $"{{\"id\":\"{types["storage.huge"]}\"}}")).ShouldBe(HttpStatusCode.BadRequest);
        (await PutAsync(cloud, $"{id}:resize-disk", "disk-size", "80")).ShouldBe(HttpStatusCode.OK);
        (await PutAsync(cloud, $"{id}:scale", "instance-type", $"{{\"id\":\"{types["cpu.huge"]}\"}}")).ShouldBe(HttpStatusCode.OK);

        // Operations on one instance end in order.
        await cloud.DoneAsync(cloud.Api.Instances.StartAsync(id, Token));
        var instance = await cloud.Api.Instances.GetAsync(id, Token);
        instance.DiskSize.ShouldBe(80);
        instance.InstanceType!.Id.ShouldBe(types["cpu.huge"]);
    }

    /// <summary>The client lacks these calls, which only the portal makes.</summary>
    private static async Task<HttpStatusCode> PutAsync(TestCloud cloud, string target, string field, string json)
    {
        var (uri, body) = (new Uri($"{cloud.Description.Endpoint}/instance/{target}"), Encoding.UTF8.GetBytes($"{{\"{field}\":{json}}}"));
        var expires = TimeProvider.System.GetUtcNow().AddMinutes(5).ToUnixTimeSeconds();
        using var request = new HttpRequestMessage(HttpMethod.Put, uri) { Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } } };
        request.Headers.TryAddWithoutValidation("Authorization", RequestSignature.Authorization(cloud.Description.ApiKey, cloud.Description.ApiSecret, "PUT", uri, body, expires));
        using var http = new HttpClient();
        using var answer = await http.SendAsync(request);
        return answer.StatusCode;
    }
}
