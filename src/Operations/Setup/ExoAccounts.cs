using System.ComponentModel;
using System.Diagnostics;
using Masterplan.Activities.Workflows.Steps;
using Tomlyn;
using Tomlyn.Model;

namespace Masterplan.Operations.Setup;

/// <summary>The accounts of Exoscale's own command line, exo. Its keys are not case-sensitive.</summary>
internal static class ExoAccounts
{
    private const string FileName = "exoscale.toml";
    private const string EndpointSetting = "EXOSCALE_API_ENDPOINT";

    private static string[] Places => Settings.Variable("EXOSCALE_CONFIG") is { Length: > 0 } named
        ? [named]
        :
        [
            Path.Combine(Settings.BaseDirectory("XDG_CONFIG_HOME", ".config"), "exoscale", FileName),
            Path.Combine(Settings.UserHome, ".exoscale", FileName),
        ];

    public static string? FindFile() => Array.Find(Places, File.Exists);

    /// <summary>The variables that the account replaces.</summary>
    public static Dictionary<string, string?> SettingsOf(string name)
    {
        var file = FindFile() ?? throw Refusal($"There is no file '{Places[0]}'. `exo config add` creates it.");
        var accounts = (Value(Read(file), "accounts") as IEnumerable<object?> ?? []).OfType<TomlTable>().ToList();
        var names = string.Join(", ", accounts.Select(known => $"'{Text(known, "name")}'").DefaultIfEmpty("none"));
        var account = accounts.Find(known => Text(known, "name") == name)
            ?? throw Refusal($"'{file}' has no account '{name}'. It has {names}.");
        var (key, secret) = (Text(account, "key"), SecretOf(account));
        if (key.Length == 0 || secret.Length == 0)
            throw Refusal($"The account '{name}' in '{file}' lacks its key or its secret.");

        var settings = new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["EXOSCALE_API_KEY"] = key,
            ["EXOSCALE_API_SECRET"] = secret,
        };
        if (Settings.Read(EndpointSetting) is null && OwnEndpoint(account) is { } endpoint)
            settings[EndpointSetting] = endpoint;
        return settings;
    }

    private static TomlTable Read(string file)
    {
        try
        {
            return TomlSerializer.Deserialize<TomlTable>(UserInput.Document(file)) ?? [];
        }
        catch (TomlException exception)
        {
            // The parser's message may quote a secret.
            throw Refusal($"'{file}' is not readable as TOML at line {exception.Line}.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Refusal($"'{file}' cannot be read: {exception.Message}");
        }
    }

    /// <summary>Older files name Exoscale's retired API v1, or one zone. Masterplan finds the address of each zone itself.</summary>
    private static string? OwnEndpoint(TomlTable account)
    {
        var text = Text(account, "endpoint");
        if (text.Length == 0)
            return null;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
            throw Refusal($"The endpoint '{text}' is not an http or https address.");
        return address.Host.Split('.') is [.., "exoscale", "com" or "ch"] ? null : text;
    }

    /// <summary>A command, such as that of a password manager, wins over a stored secret.</summary>
    private static string SecretOf(TomlTable account)
    {
        if (Value(account, "secretCommand") is not TomlArray { Count: > 0 } command)
            return Text(account, "secret");
        var words = command.Select(word => $"{word}").ToList();
        try
        {
            // The terminal stays with the command, which may ask for a passphrase there.
            using var process = Process.Start(new ProcessStartInfo(words[0], words.Skip(1)) { RedirectStandardOutput = true })!;
            var secret = process.StandardOutput.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0 ? secret.Trim() : throw Refusal($"The secretCommand '{words[0]}' exited with {process.ExitCode}.");
        }
        catch (Exception exception) when (exception is Win32Exception or InvalidOperationException)
        {
            throw Refusal($"The secretCommand '{words[0]}' did not start: {exception.Message}");
        }
    }

    private static object? Value(TomlTable table, string key) =>
        table.FirstOrDefault(pair => pair.Key.Equals(key, StringComparison.OrdinalIgnoreCase)).Value;

    private static string Text(TomlTable table, string key) => (Value(table, key) as string ?? "").Trim();

    private static ConfigurationException Refusal(string message) => new("The option --account", "", message);
}
