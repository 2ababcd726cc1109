using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Microsoft.AspNetCore.HttpOverrides;

namespace Masterplan.Server.Pages;

internal static class SecurityHeaders
{
    /// <summary>Studio runs WebAssembly, and its editor creates workers and styles. The hashes are those of inline scripts for hot keys, in
    /// its editor and its viewer.</summary>
    public const string StudioPolicy =
        "default-src 'self'; script-src 'self' 'wasm-unsafe-eval' 'sha256-snlP1jz0gjwc5cTz9ErZcliXuCK63+Mmf68RRCeptgc=' "
            + "'sha256-vu6sQrKXQHR4Yn3FMMihA/9TxxfIXnCxKwvLrTPJ5ts='; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src "
            + "'self' data:; worker-src 'self' blob:; frame-ancestors 'none'; base-uri 'self'; form-action 'self'; object-src 'none'";

    private const string Policy = "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'; object-src 'none'";

    public static void UseSecurityHeaders(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        var headers = context.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "same-origin";
        headers.ContentSecurityPolicy = Policy;
        if (context.Request.IsHttps)
            headers.StrictTransportSecurity = "max-age=31536000";
        return next(context);
    });
}

/// <summary>Proxies on this machine are always trusted.</summary>
internal static class TrustedProxies
{
    public const string Setting = "MASTERPLAN_TRUSTED_PROXIES";

    public static ForwardedHeadersOptions Read()
    {
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto, ForwardLimit = null,
        };
        var faults = new List<ConfigurationFault>();
        var entries = (Settings.Read(Setting) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        foreach (var (index, text) in entries.Index())
        {
            // A port alone would pass as an address. No fault repeats its entry, which may be a URL with a password.
            if (!text.All(char.IsAsciiDigit) && IPAddress.TryParse(text, out var address))
                options.KnownProxies.Add(address);
            else if (System.Net.IPNetwork.TryParse(text, out var network))
                options.KnownIPNetworks.Add(network);
            else
                faults.Add(new("", $"Entry {index + 1} is neither an IP address nor a network. Write them as in 192.0.2.7,172.16.0.0/12."));
        }

        return faults.Count == 0 ? options : throw new ConfigurationException($"The setting {Setting}", faults);
    }
}
