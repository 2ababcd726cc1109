using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

/// <summary>Each value has its secret where a person may put it by mistake. All addresses are on this machine.</summary>
public sealed partial class SecretSettingsTests
{
    private const string Marker = "Marmalade42";

    private static readonly string[] Values =
    [
        $"{Marker}\n{Marker}",
        $"{Marker}={Marker};{Marker}",
        $"user:{Marker}@127.0.0.1",
        $"https://user:{Marker}@[",
        $"ftp://user:{Marker}@127.0.0.1/{Marker}",
        $"https://127.0.0.1:1/{Marker}@127.0.0.1/\u00e9",
        $"amqp://127.0.0.1:1/{Marker}@127.0.0.1/",
        $"amqps://user:{Marker}@127.0.0.1:1/?cacertfile={Marker}&verify={Marker}",
        $"postgres://user:{Marker}@127.0.0.1:{Marker}/db?{Marker}=1",
        $"Host=127.0.0.1;Port={Marker};Password=a;{Marker}",
        $"host=127.0.0.1 sslmode={Marker} password='{Marker}",
    ];

    /// <summary>The command that reads each setting, and the setting that it needs beside it.</summary>
    public static TheoryData<string, string, string?> Secrets => new()
    {
        { "EXOSCALE_API_SECRET", "serve", "EXOSCALE_API_KEY=EXOkey" },
        { "EXO_API_SECRET", "serve", "EXO_API_KEY=EXOkey" },
        { "EXOSCALE_API_ENDPOINT", "serve", null },
        { "MASTERPLAN_BUCKET_SECRET", "serve", "MASTERPLAN_BUCKET_KEY=EXOkey" },
        { "MASTERPLAN_SERVER", "remote", "MASTERPLAN_API_KEY=key" },
        { "MASTERPLAN_API_KEY", "remote", "MASTERPLAN_SERVER=http://CLOSED" },
        { "MASTERPLAN_EXPORT_PASSPHRASE", "export", null },
        { "MASTERPLAN_ADMIN_PASSWORD", "serve", null },
        { "MASTERPLAN_HEARTBEAT_URL", "serve", null },
        { "OTEL_EXPORTER_OTLP_ENDPOINT", "serve", null },
        { "OTEL_EXPORTER_OTLP_HEADERS", "serve", "OTEL_EXPORTER_OTLP_ENDPOINT=http://CLOSED" },
        { "MASTERPLAN_OIDC_ISSUER", "serve", "MASTERPLAN_OIDC_CLIENT_ID=id MASTERPLAN_OIDC_ADMINS=admins" },
        { "MASTERPLAN_OIDC_CLIENT_SECRET", "serve", "MASTERPLAN_OIDC_CLIENT_ID=id MASTERPLAN_OIDC_ADMINS=admins MASTERPLAN_OIDC_ISSUER=http://CLOSED" },
        { "MASTERPLAN_POSTGRES", "serve", null },
        { "MASTERPLAN_POSTGRES_PASSWORD", "serve", "MASTERPLAN_POSTGRES=Host=127.0.0.1;Port=none" },
        { "MASTERPLAN_RABBITMQ", "serve", null },
        { "MASTERPLAN_RABBITMQ_PASSWORD", "serve", "MASTERPLAN_RABBITMQ=amqp://user@CLOSED/" },
    };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Every_setting_whose_name_suggests_a_secret_is_tried()
    {
        var reference = File.ReadAllText(Repository.PathOf("docs", "reference", "settings.md"));

        SecretNames().Matches(reference).Select(name => name.Groups[1].Value).Except(Secrets.Select(row => row.Data.Item1)).ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Secrets))]
    [Trait("Length", "long")]
    public async Task No_output_repeats_a_malformed_secret(string setting, string command, string? beside)
    {
        await using var stage = Stage.OfProcesses();
        var closed = $"127.0.0.1:{stage.FreePort()}";
        stage.Environment["EXOSCALE_API_ENDPOINT"] = $"http://{closed}";
        stage.Environment["MASTERPLAN_DEBUG"] = "1";
        foreach (var pair in beside?.Split(' ').Select(pair => pair.Split('=', 2)) ?? [])
            stage.Environment[pair[0]] = pair[1].Replace("CLOSED", closed);

        foreach (var (name, value) in Values.Select(value => (setting, value)).Append(($"{setting}_FILE", Marker)))
        {
            stage.Environment.Remove(setting);
            stage.Environment[name] = value;

            var (ended, probe) = await RunAsync(stage, command);

            $"{ended.Output}{ended.Errors}{probe}".ShouldNotContain(Marker, Case.Insensitive, $"{name}={value}: {ended}");
            ended.ExitCode.ShouldNotBe(1, $"{name}={value}: {ended}");
        }
    }

    private static async Task<(Ended Ended, string Probe)> RunAsync(Stage stage, string command)
    {
        if (command == "export")
            return (await stage.RunAsync("export", $"{stage.Write("")}.export"), "");
        if (command == "remote")
        {
            using var remote = stage.StartWithoutFolder("runs");
            return (await remote.EndAsync(), "");
        }

        var address = $"http://127.0.0.1:{stage.FreePort()}";
        using var http = stage.Http(new(address));
        using var server = stage.Start("serve", "--urls", address);
        var (ending, probe) = (server.EndAsync(), "");
        await stage.UntilAsync(async () => ending.IsCompleted || (probe = await ProbeAsync(http)).Length > 0);
        if (!ending.IsCompleted)
            server.Stop();
        return (await ending, probe);
    }

    private static async Task<string> ProbeAsync(HttpClient http)
    {
        try
        {
            using var answer = await http.GetAsync("health/ready", Token);
            return await answer.Content.ReadAsStringAsync(Token);
        }
        catch (HttpRequestException)
        {
            return "";
        }
    }

    [GeneratedRegex("`([A-Z_]+_(SECRET|PASSWORD|PASSPHRASE|TOKEN|URL|ENDPOINT|HEADERS))`")]
    private static partial Regex SecretNames();
}
