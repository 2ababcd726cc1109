using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Workflows.Steps;

public sealed class EncodersTests
{
    private static readonly string[] Parts =
    [
        "", "a", "0", "1e3", "true", "null", "~", ".", "-", "+", ":", " ", "#", "'", "\"", "\\", "\n", "\r", "\t", "\0", "\u001b", "\u007f",
        "\u0085", "\u2028", "\ufeff", "\uffff", "é", "😀", "{", "[", ",", "&", "*", "!", "|", ">", "%", "@", "---",
    ];

    [Fact]
    public void A_YAML_parser_reads_back_the_string_that_was_encoded()
    {
        foreach (var text in Parts.SelectMany(first => Parts.Select(second => first + second)))
        {
            var yaml = $"a: {YamlText.Scalar(text)}\nb: {YamlText.SingleQuoted(text)}\nc: [{YamlText.DoubleQuoted(text)}]\n";
            var read = YamlObjects.Parse(yaml).Single();
            new[] { read["a"], read["b"], read["c"]![0] }.Select(value => value!.GetValue<string>()).ShouldBe([text, text, text]);
        }
    }

    [Theory]
    [InlineData("no", "\"no\"")]
    [InlineData("0x1f", "\"0x1f\"")]
    [InlineData("1_000", "\"1_000\"")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    [InlineData("north", "north")]
    public void A_name_that_Kubernetes_would_read_as_another_type_gets_quotes(string value, string yaml) =>
        YamlText.Scalar(value).ShouldBe(yaml);

    [Theory]
    [InlineData("--name=a,b", "--name=a,b")]
    [InlineData(";", "\";\"")]
    [InlineData("%h $HOME\n\"\\", "\"%%h $$HOME\\u000A\\\"\\\\\"")]
    public void Systemd_expands_nothing_in_an_argument(string value, string written) => UnitText.Argument(value).ShouldBe(written);

    [Theory]
    [InlineData("registry.example.org:5000", "registry.example.org:5000")]
    [InlineData("..", "%2E%2E")]
    [InlineData("../../systemd", "..%2F..%2Fsystemd")]
    public void A_folder_name_stays_in_its_folder(string value, string name) => ConfigText.FolderName(value).ShouldBe(name);
}
