using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Browser;

/// <summary>The image of a release, as umoci reads it. runc runs its containers without a network and without capabilities.</summary>
internal sealed class UnpackedImage(string folder) : IAsyncDisposable
{
    public bool IsReadOnly { get; set; } = true;

    public static async Task<UnpackedImage> OfAsync(string release)
    {
        // The usual temporary folder may be in memory, and would then be no lasting volume.
        var folder = Directory.CreateDirectory($"/var/tmp/masterplan-image-{Guid.NewGuid():n}").FullName;
        await UserShell.AdministerAsync("""
            "$3" runc umoci
            cd "$2"; mkdir layout volumes
            tar -xf "$1"/masterplan-*.oci.tar -C layout
            umoci unpack --image "layout:$(umoci list --layout layout)" bundle
            cp bundle/config.json image.json
            # A new volume gets the owner and the mode of the image's folder.
            cp -a bundle/rootfs/{data,keys} volumes/
            """, release, folder, Repository.PathOf("tests", "Support", "install-packages"));
        return new(folder);
    }

    /// <summary>Runs a script in a new container. Returns its output, and a line with its exit code.</summary>
    public async Task<string> RunAsync(string script, params string[] volumes)
    {
        var config = JsonNode.Parse(await File.ReadAllTextAsync($"{folder}/image.json"))!;
        config["root"]!["readonly"] = IsReadOnly;
        config["process"]!["terminal"] = false;
        config["process"]!["capabilities"] = new JsonObject();
        config["process"]!["args"] = new JsonArray("sh", "-ec", script);
        config["process"]!.AsObject().Remove("rlimits");

        var mounts = config["mounts"]!.AsArray();
        mounts.Add(Mount("tmpfs", "tmpfs", "/tmp", "mode=1777"));
        foreach (var volume in volumes)
            mounts.Add(Mount("bind", $"{folder}/volumes{volume}", volume, "bind"));

        await File.WriteAllTextAsync($"{folder}/bundle/config.json", config.ToJsonString());
        return await UserShell.AdministerAsync("""
            runc --root "$1/state" run --bundle "$1/bundle" "${1##*/}" 2>&1 && echo "exit code 0" || echo "exit code $?"
            """, folder);
    }

    public async ValueTask DisposeAsync() => await UserShell.AdministerAsync("""
        runc --root "$1/state" delete --force "${1##*/}"
        rm -rf "$1"
        """, folder);

    private static JsonObject Mount(string type, string source, string destination, string option) =>
        new() { ["type"] = type, ["source"] = source, ["destination"] = destination, ["options"] = new JsonArray(option) };
}
