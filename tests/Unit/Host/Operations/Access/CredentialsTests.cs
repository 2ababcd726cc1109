using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class CredentialsTests : IDisposable
{
    private const string Accounts = """
        defaultaccount = "work"

        [[accounts]]
          name = "work"
          key = "EXOwork"
          secret = 'of work'
          endpoint = "https://api.exoscale.com/v1"

        [[accounts]]
          Name = "local"
          Key = "EXOlocal"
          secretCommand = ["echo", "from-a-command"]
          endpoint = "http://127.0.0.1:1/v2"

        [[accounts]]
          name = "half"
          key = "EXOhalf"
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("EXOa\r\n")]
    [InlineData("\"EXOa\"\r")]
    [InlineData(" 'EXOa' ")]
    public void Quotes_and_line_ends_around_a_key_are_removed(string key)
    {
        Settings.Use(new Dictionary<string, string?> { ["EXOSCALE_API_KEY"] = key, ["EXOSCALE_API_SECRET"] = key });
        var choice = CloudChoice.FromEnvironment();
        (choice.ApiKey, choice.ApiSecret).ShouldBe(("EXOa", "EXOa"));
    }

    [Fact]
    public void A_key_of_two_lines_is_refused_by_the_name_of_its_setting()
    {
        Settings.Use(new Dictionary<string, string?> { ["EXOSCALE_API_KEY"] = "EXO\na" });
        Should.Throw<ConfigurationException>(() => CloudChoice.FromEnvironment()).Message.ShouldContain("EXOSCALE_API_KEY: It has a line");
    }

    [Theory]
    [InlineData("work", "EXOwork", "of work", null)]
    [InlineData("local", "EXOlocal", "from-a-command", "http://127.0.0.1:1/v2")]
    public void An_account_of_exo_replaces_the_credentials(string name, string key, string secret, string? endpoint)
    {
        UseFile(Accounts);
        Settings.Override(ExoAccounts.SettingsOf(name));
        var choice = CloudChoice.FromEnvironment();
        (choice.ApiKey, choice.ApiSecret, choice.Endpoint?.ToString()).ShouldBe((key, secret, endpoint));
    }

    [Theory]
    [InlineData(Accounts, "other", "It has 'work', 'local', 'half'.")]
    [InlineData(Accounts, "half", "lacks its key or its secret.")]
    [InlineData("[[accounts]]\nsecret = unquoted", "work", "is not readable as TOML at line 2.")]
    public void An_account_that_cannot_be_used_is_refused(string toml, string name, string cause)
    {
        UseFile(toml);
        Should.Throw<ConfigurationException>(() => ExoAccounts.SettingsOf(name)).Message.ShouldEndWith(cause);
    }

    private void UseFile(string toml)
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_folder.Path, "exoscale")).FullName, "exoscale.toml"), toml);
        Settings.Use(new Dictionary<string, string?>
        {
            ["XDG_CONFIG_HOME"] = _folder.Path,
            ["EXOSCALE_CONFIG"] = null,
            ["EXOSCALE_API_ENDPOINT"] = null,
            ["EXOSCALE_API_KEY"] = "EXOother",
        });
    }
}
