using Masterplan.Operations.Runs.Webhooks;

namespace Masterplan.Host.Tests.Operations.Runs.Webhooks;

public sealed class WebhookAddressTests
{
    [Theory]
    [InlineData("ftp://example.org/x", "is not an http or https address")]
    [InlineData("/hooks", "is not an http or https address")]
    [InlineData("https://me:hunter2@example.org/", "holds a user or a password")]
    [InlineData("http://169.254.169.254/latest", "link-local")]
    [InlineData("http://[fe80::1]/", "link-local")]
    [InlineData("http://[64:ff9b::a9fe:a9fe]/", "link-local")]
    public void An_address_that_makes_no_sense_has_a_fault(string url, string why)
    {
        var fault = new WebhookAddress(new() { AllowPrivateAddresses = true }).Faults(url).ShouldHaveSingleItem();

        fault.Path.ShouldBe("webhook");
        fault.Message.ShouldContain(why);
        fault.Message.ShouldNotContain("hunter2");
    }
}
