using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

/// <summary>Where a server reports that it works. The address is a secret, because anybody who has it can hide an outage.</summary>
internal sealed record HeartbeatAddress(Uri Url)
{
    public const string Setting = "MASTERPLAN_HEARTBEAT_URL";

    /// <summary>Null if it is not set.</summary>
    public static HeartbeatAddress? Read()
    {
        if (Settings.ReadTrimmed(Setting) is not { } text)
            return null;
        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" })
            return new(url);

        const string Problem = "It is not an http or https address without a user, such as https://example.org/ping/TOKEN.";
        throw new ConfigurationException($"The setting {Setting}", "", Problem);
    }

    public override string ToString() => Setting;
}
