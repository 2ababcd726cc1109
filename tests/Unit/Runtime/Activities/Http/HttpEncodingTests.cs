using System.Text.Json;
using System.Web;
using System.Xml.Linq;
using CsCheck;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Tests.Support;

namespace Masterplan.Runtime.Tests.Activities.Http;

public sealed class HttpEncodingTests
{
    private const string Value = "${input:A}";

    private static readonly Gen<string> Texts = Gen.String[Gen.Char["\"'\\/?#&=+%2<>]{}$ \r\n\taü"], 0, 12];

    [Fact]
    public Task The_receiver_decodes_any_value_as_it_was() => Texts.HoldsAsync(300, text =>
    {
        var url = HttpAddress.Expand($"http://host/{Value}?a={Value}", _ => text);
        Uri.UnescapeDataString(url.AbsolutePath.Split('/')[1]).ShouldBe(text);
        HttpUtility.ParseQueryString(url.Query)["a"].ShouldBe(text);
        HttpUtility.ParseQueryString(Body($"a={Value}&b=1", "application/x-www-form-urlencoded"))["a"].ShouldBe(text);

        var json = Body($"""["\"\\", "{Value}", {Value}]""", "application/merge-patch+json");
        JsonSerializer.Deserialize<string[]>(json).ShouldBe(["\"\\", text, text]);

        var xml = XElement.Parse(Body($"<a b='{Value}'>{Value}<![CDATA[{Value}]]></a>", "text/xml"), LoadOptions.PreserveWhitespace);
        (xml.Attribute("b")!.Value, xml.Value).ShouldBe((text, text + text));

        string Body(string template, string type) => HttpBody.Expand(template, type, _ => text).Text;
    }, text => text);

    [Theory]
    [InlineData($"http://host/{Value}", "/%C3%BC%20")]
    [InlineData($"http://host/?a={Value}", "/?a=%C3%BC%20")]
    public void A_space_at_the_end_of_an_address_is_sent(string template, string sent) =>
        HttpAddress.Expand(template, _ => "ü ").PathAndQuery.ShouldBe(sent);

    [Theory]
    [InlineData("${secret:a}", "https://host/a?b=c%2B")]
    [InlineData("https://host/services/${secret:a}", "T0/B0/x:y@z")]
    [InlineData("https://host/file?${secret:a}", "sv=1&sig=a%2B")]
    public void A_secret_may_be_a_whole_part_of_an_address(string template, string secret) =>
        HttpAddress.Expand(template, _ => secret).OriginalString.ShouldBe(template.Replace("${secret:a}", secret));
}
