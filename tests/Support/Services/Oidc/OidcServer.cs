using System.Diagnostics;
using System.Text.Json;
using Masterplan.Tests.Support;

namespace Masterplan.Services;

/// <summary>With the fault "busy", the provider serves only its metadata. With "silent", it answers nothing.</summary>
internal sealed record OidcOptions(int Port, string Secret, string Redirect, bool Pushes = true, string? Fault = null);

/// <summary>npm's oidc-provider, which the first start installs.</summary>
internal static class OidcServer
{
    private static readonly Lazy<Task<string>> Folder = new(InstallAsync);

    public static async Task<ServerProcess> StartAsync(OidcOptions options, CancellationToken cancellationToken)
    {
        var script = Path.Combine(await Folder.Value, "provider.mjs");
        var server = ServerProcess.Start(["node", script, JsonSerializer.Serialize(options, JsonSerializerOptions.Web)], "TERM");
        await server.UntilListeningAsync(options.Port, cancellationToken);
        return server;
    }

    private static async Task<string> InstallAsync()
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "oidc")).FullName;
        // The lock is for several processes of tests.
        const string Script = """
            cmp -s "$0/provider.mjs" provider.mjs || cp "$0/provider.mjs" .
            cmp -s "$0/package-lock.json" installed && exit
            cp "$0"/package*.json . && npm ci --no-audit --no-fund --ignore-scripts --loglevel=error && cp package-lock.json installed
            """;
        string[] arguments = [".", "sh", "-c", Script, Repository.PathOf("tests", "Support", "Services", "Oidc")];
        using var npm = Process.Start(new ProcessStartInfo("flock", arguments) { WorkingDirectory = folder })!;
        await npm.WaitForExitAsync();
        return npm.ExitCode == 0 ? folder : throw new InvalidOperationException($"`npm ci` has failed in '{folder}'.");
    }
}
