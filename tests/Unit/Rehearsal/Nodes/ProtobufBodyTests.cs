using System.Text;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Http;

namespace Masterplan.Rehearsal.Tests.Nodes;

public sealed class ProtobufBodyTests
{
    [Fact]
    public void Any_secret_is_read_whole_and_a_damaged_one_is_read_or_refused()
    {
        var random = new Random(1);
        var refused = 0;
        for (var round = 0; round < 2000; round++)
        {
            var value = new byte[random.Next(60)];
            random.NextBytes(value);
            byte[] secret = [.. Field(1, Text(1, $"s{round}")), .. Field(2, [.. Text(1, "key"), .. Field(2, value)])];
            byte[] body = [.. "k8s\0"u8, .. Field(1, [.. Text(1, "v1"), .. Text(2, "Secret")]), .. Field(2, secret)];
            var read = ProtobufBody.Read(body);
            ($"{read["metadata"]!["name"]}", $"{read["data"]!["key"]}").ShouldBe(($"s{round}", Convert.ToBase64String(value)));

            body[random.Next(body.Length)] = (byte)random.Next(256);
            if (Record.Exception(() => ProtobufBody.Read(body[..^random.Next(2)])) is not { } exception)
                continue;
            exception.ShouldBeOfType<ApiException>();
            refused++;
        }

        refused.ShouldBeInRange(1000, 1999);
    }

    private static byte[] Text(int number, string text) => Field(number, Encoding.UTF8.GetBytes(text));

    private static byte[] Field(int number, byte[] bytes) => [(byte)((number << 3) | 2), (byte)bytes.Length, .. bytes];
}
