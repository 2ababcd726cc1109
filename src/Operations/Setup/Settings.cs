using Masterplan.Activities.Composition;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Operations.Setup;

/// <summary>Each setting may also be in a file that NAME_FILE names, as container secrets are.</summary>
internal static class Settings
{
    private static readonly char[] Wrapping = [.. " \t\r\n\"'\u00A0\u200B\uFEFF"];
    private static readonly AsyncLocal<IReadOnlyDictionary<string, string?>?> Own = new();

    /// <summary>For tests, which run many commands in one process.</summary>
    public static void Use(IReadOnlyDictionary<string, string?> variables) => Own.Value = variables;

    /// <summary>Replaces some variables for the rest of a command. Child processes do not inherit them.</summary>
    public static void Override(IReadOnlyDictionary<string, string?> variables) =>
        Own.Value = variables.UnionBy(Own.Value ?? variables, variable => variable.Key).ToDictionary(StringComparer.Ordinal);

    public static string? Variable(string name) =>
        Own.Value?.TryGetValue(name, out var value) == true ? value : Environment.GetEnvironmentVariable(name);

    public static string? Read(params string[] names) =>
        names.Select(name => Of(Variable(name), name, Variable(name + "_FILE"))).FirstOrDefault(value => value is not null);

    /// <summary>For keys and addresses, not passwords. Files of variables often leave quotes or a line end around a value.</summary>
    public static string? ReadTrimmed(params string[] names)
    {
        var value = Read(names)?.Trim(Wrapping);
        if (value?.Any(character => character is < ' ' or > '~') == true)
            throw new ConfigurationException($"The setting {names[0]}", "",
                "It has a line end or an unusual character inside. Copy it again.");
        return value is "" ? null : value;
    }

    /// <summary>
    /// Null unless it is an http or https address. Messages may show the result: it has no login, which .NET would not send anyway.
    /// An @ after the host shows that a character of a password has ended the login early.
    /// </summary>
    public static Uri? WebAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address)
        && address.Scheme is "http" or "https"
        && !$"{address.PathAndQuery}{address.Fragment}".Contains('@')
            ? new(address.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped))
            : null;

    /// <summary>A folder of ours below one of the XDG base directories.</summary>
    public static string Home(string variable, string standard, string folder = "") =>
        Path.Combine(BaseDirectory(variable, standard), "masterplan", folder);

    public static string BaseDirectory(string variable, string standard) =>
        Variable(variable) is { Length: > 0 } home ? home : Path.Combine(UserHome, standard);

    /// <summary>Unverified, because .NET answers with an empty path for a missing folder, and data would land in the working one.</summary>
    public static string UserHome =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

    public static BucketKey? BucketKey() => ReadTrimmed(Activities.Etcd.Backups.BucketKey.IdSetting) is { } id
        && ReadTrimmed(Activities.Etcd.Backups.BucketKey.SecretSetting) is { } secret ? new(id, secret) : null;

    public static string? Of(string? value, string name, string? file)
    {
        if (value is { Length: > 0 })
            return value;
        if (file is not { Length: > 0 })
            return null;
        try
        {
            return UserInput.SecretFile(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"The setting {name}_FILE", "", WhyUnreadable(exception));
        }
    }

    /// <summary>Without the path, because people put the secret itself where the name of its file belongs.</summary>
    public static string WhyUnreadable(Exception exception) => exception switch
    {
        FileNotFoundException or DirectoryNotFoundException or PathTooLongException => "It is not the path of an existing file.",
        UnauthorizedAccessException => "It names a folder, or a file that this user may not read.",
        _ => "The file cannot be read.",
    };
}

/// <summary>The real Exoscale if its credentials are set, else a rehearsal.</summary>
public sealed record CloudChoice(string ApiKey, string ApiSecret, Uri? Endpoint)
{
    public const string Rehearsal = "rehearsal";

    private const string EndpointSetting = "EXOSCALE_API_ENDPOINT";

    public bool IsRehearsal => ApiKey.Length == 0;

    /// <summary>Only simulated machines have loopback addresses.</summary>
    public static bool IsRehearsalAddress(string? address) => address?.StartsWith("127.", StringComparison.Ordinal) == true;

    public override string ToString() => IsRehearsal ? "rehearsal" : $"exoscale with key '{ApiKey}'";

    public static CloudChoice FromEnvironment(string? asked = null)
    {
        if (asked == Rehearsal)
            return new("", "", null);
        var key = Read("EXOSCALE_API_KEY", "EXO_API_KEY");
        var secret = Read("EXOSCALE_API_SECRET", "EXO_API_SECRET");
        if (key.Length > 0 != secret.Length > 0)
            throw new ConfigurationException("The credentials in the environment", "", "EXOSCALE_API_KEY and "
                + "EXOSCALE_API_SECRET belong together; one of them is missing. Set both for Exoscale, or neither for a rehearsal.");
        if (asked is not null && key.Length == 0)
            throw new ConfigurationException("The option --cloud", "",
                "Exoscale needs credentials: set EXOSCALE_API_KEY and EXOSCALE_API_SECRET.");
        return new(key, secret, ReadEndpoint());
    }

    private static Uri? ReadEndpoint()
    {
        if (Settings.ReadTrimmed(EndpointSetting) is not { } text)
            return null;

        return Settings.WebAddress(text) ?? throw new ConfigurationException(
            $"The setting {EndpointSetting}", "", "It is not an address such as https://api-ch-gva-2.exoscale.com/v2.");
    }

    private static string Read(params string[] names) => Settings.ReadTrimmed(names) ?? "";
}

internal static class CloudConnector
{
    public static CloudLink Connect(DataFolder folder, string? asked, RehearsalStart rehearsal, CancellationToken cancellationToken)
    {
        var choice = CloudChoice.FromEnvironment(asked);
        if (choice.IsRehearsal && asked is null && ExoAccounts.FindFile() is { } file)
            Console.Error.WriteLine($"masterplan: '{file}' was found and not used, so this is a rehearsal. --account NAME uses it.");
        return choice.IsRehearsal ? new(true, StartAsync(folder, rehearsal, cancellationToken)) : Exoscale(choice);
    }

    /// <summary>Starts no rehearsal that is stopped.</summary>
    public static async Task<CloudLink?> FindAsync(DataFolder folder, CancellationToken cancellationToken)
    {
        var rehearsal = new RehearsalProcess(folder.Root, Surroundings.Current.Clock);
        if (await rehearsal.FindAsync(cancellationToken) is { } running)
            return new(true, Task.FromResult(running.AsCloud()));
        return CloudChoice.FromEnvironment() is { IsRehearsal: false } choice ? Exoscale(choice) : null;
    }

    private static CloudLink Exoscale(CloudChoice choice) =>
        new(false, Task.FromResult(new CloudEndpoint(choice.Endpoint, choice.ApiKey, choice.ApiSecret)));

    private static async Task<CloudEndpoint> StartAsync(DataFolder folder, RehearsalStart rehearsal, CancellationToken cancellationToken) =>
        (await new RehearsalProcess(folder.Root, Surroundings.Current.Clock).StartAsync(rehearsal, cancellationToken)).AsCloud();
}

/// <summary>A rehearsal may still be starting.</summary>
internal sealed record CloudLink(bool IsRehearsal, Task<CloudEndpoint> Endpoint);

/// <summary>Outside the data folder, so that a copy of the data reveals no secrets.</summary>
internal static class KeyRing
{
    public static DirectoryInfo Folder(DataFolder data)
    {
        var path = Path.GetFullPath(
            Settings.Variable("MASTERPLAN_KEYS") is { Length: > 0 } asked ? asked : Settings.Home("XDG_CONFIG_HOME", ".config", "keys"));
        if (path.StartsWith(data.Root + Path.DirectorySeparatorChar, StringComparison.Ordinal))
            throw new DataFolderException($"The key ring '{path}' lies inside the "
                + $"data folder '{data.Root}', so a copy of the data would give its secrets away. Set MASTERPLAN_KEYS to another place.");
        return new(path);
    }
}
