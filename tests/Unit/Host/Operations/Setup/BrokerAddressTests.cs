using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Tests.Operations.Setup;

public sealed class BrokerAddressTests
{
    [Theory]
    [InlineData("broker:5672", "such as amqp://")]
    [InlineData("amqp://user:12/34@broker/", "Percent-encode")]
    [InlineData("amqp://user:12#34@broker/", "Percent-encode")]
    [InlineData("amqp://broker/?verify=verify_peer", "amqps://")]
    [InlineData("amqps://broker/?verify=no", "neither verify_peer")]
    [InlineData("amqps://broker/?keyfile=key.pem", "needs certfile")]
    [InlineData("amqps://broker/?cacertfile=missing.pem", "existing file")]
    [InlineData("amqps://broker/?cacertfile=/dev/null", "format PEM")]
    public void Address_that_can_never_work_is_refused(string text, string remedy)
    {
        var message = Should.Throw<ConfigurationException>(() => BrokerAddress.Parse(text)).Message;

        message.ShouldContain(BrokerAddress.Setting);
        message.ShouldContain(remedy);
    }

    [Fact]
    public void Any_password_is_read_if_it_is_encoded_and_stays_out_of_the_location_if_it_is_not()
    {
        var random = new Random(105);
        for (var round = 0; round < 2000; round++)
        {
            var password = $"{new string(random.GetItems<char>("1:/?#@%+&= []é", random.Next(5)))}secret";
            BrokerAddress.Of(BrokerAddress.Parse($"amqp://user:{Uri.EscapeDataString(password)}@broker/")).Password.ShouldBe(password);

            Shown($"amqp://user:{password}@broker/").ShouldNotContain("secret", customMessage: password);
        }
    }

    private static string Shown(string text)
    {
        try
        {
            return $"{BrokerAddress.Of(BrokerAddress.Parse(text)).Location}";
        }
        catch (ConfigurationException refusal)
        {
            return refusal.ToString();
        }
    }
}
