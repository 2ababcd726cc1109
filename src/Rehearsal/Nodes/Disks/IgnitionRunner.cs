using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Nodes.Disks;

/// <summary>Applies configs of spec 3.3.0 and refuses others, as Ignition does.</summary>
internal sealed class IgnitionRunner(Disk disk, Artifacts artifacts)
{
    private static readonly string[] Known = ["ignition", "passwd", "storage", "files", "links", "systemd", "units"];

    public void Apply(string userData)
    {
        var config = Parse(userData);
        foreach (var user in config.Items("passwd", "users"))
            AddUser(user);
        foreach (var file in config.Items("storage", "files"))
            WriteFile(file);
        foreach (var link in config.Items("storage", "links"))
            disk.MakeLink(PathOf(link), link.Text("target") ?? throw new IgnitionException("link target is required"));
        foreach (var unit in config.Items("systemd", "units"))
            AddUnit(unit);
    }

    private static JsonObject Parse(string userData)
    {
        JsonObject config;
        try
        {
            config = JsonNode.Parse(userData) as JsonObject ?? throw new IgnitionException("couldn't parse config: not an object");
        }
        catch (JsonException e)
        {
            throw new IgnitionException($"couldn't parse config: {e.Message}");
        }

        var version = config.Text("ignition", "version");
        if (version != "3.3.0")
            throw new IgnitionException(version is null ? "unsupported config version: missing" : $"unsupported config version: {version}");
        var inner = (config["storage"] as JsonObject ?? []).Concat(config["systemd"] as JsonObject ?? []);
        var unknown = config.Concat(inner).Select(m => m.Key).Except(Known).ToList();
        if (unknown.Count > 0)
            throw new IgnitionException($"unused key {unknown[0]}");
        return config;
    }

    private void AddUser(JsonObject user)
    {
        var name = user.Text("name") ?? throw new IgnitionException("passwd.users: name is required");
        var keys = (user["sshAuthorizedKeys"] as JsonArray)?.Select(k => k!.GetValue<string>()) ?? [];
        disk.WriteText($"/home/{name}/.ssh/authorized_keys.d/ignition", string.Join('\n', keys) + "\n", "0600", $"{name}:{name}");
    }

    private void WriteFile(JsonObject file)
    {
        var path = PathOf(file);
        var contents = file["contents"] as JsonObject;
        var source = contents.Text("source") ?? "";
        var overwrite = file["overwrite"]?.GetValue<bool>() ?? false;
        if (disk.IsFile(path) && !overwrite)
            throw new IgnitionException($"error creating file {path}: file exists and overwrite is false");
        if (contents.Text("compression") is { Length: > 0 })
            throw new IgnitionException($"{path}: compression is not simulated");
        if (source.StartsWith("http", StringComparison.Ordinal) && !PasswordHosts.Admits(new Uri(source).Authority, authorization: null))
            throw new IgnitionException($"GET {source}: 401 Unauthorized");
        if (source.StartsWith("http", StringComparison.Ordinal))
            artifacts.Put(source, path, Mode(file), Hash(contents));
        else
            disk.Write(path, DataUrl.Decode(source), Mode(file));
    }

    private void AddUnit(JsonObject unit)
    {
        var name = unit.Text("name") ?? throw new IgnitionException("systemd.units: name is required");
        if (unit.Text("contents") is { } contents)
            disk.WriteText($"/etc/systemd/system/{name}", contents);
        if (unit["dropins"] is not null)
            throw new IgnitionException($"{name}: drop-ins are not simulated");
        if (unit["mask"]?.GetValue<bool>() ?? false)
            disk.MakeLink($"/etc/systemd/system/{name}", "/dev/null");
        if (unit["enabled"]?.GetValue<bool>() ?? false)
            disk.MakeLink($"/etc/systemd/system/multi-user.target.wants/{name}", $"/etc/systemd/system/{name}");
    }

    private static string PathOf(JsonObject item)
    {
        var path = item.Text("path");
        return path is not null && path.StartsWith('/') ? path : throw new IgnitionException($"path not absolute: '{path}'");
    }

    private static string? Hash(JsonObject? contents) =>
        contents.Text("verification", "hash") is { } hash && hash.StartsWith("sha512-", StringComparison.Ordinal) ? hash[7..] : null;

    private static string Mode(JsonObject item) =>
        item["mode"] is { } mode ? "0" + Convert.ToString(mode.GetValue<int>() & 4095, 8).PadLeft(3, '0') : "0644";
}

internal sealed class IgnitionException(string message) : Exception(message);

/// <summary>RFC 2397 data URLs.</summary>
internal static class DataUrl
{
    public static byte[] Decode(string source)
    {
        if (source.Length == 0)
            return [];
        var comma = source.IndexOf(',', StringComparison.Ordinal);
        if (!source.StartsWith("data:", StringComparison.Ordinal) || comma < 0)
            throw new IgnitionException($"invalid url '{source[..Math.Min(40, source.Length)]}': unsupported source scheme");
        var body = source[(comma + 1)..];
        try
        {
            return source[..comma].EndsWith(";base64", StringComparison.Ordinal)
                ? Convert.FromBase64String(Uri.UnescapeDataString(body))
                : Encoding.UTF8.GetBytes(Uri.UnescapeDataString(body));
        }
        catch (FormatException e)
        {
            throw new IgnitionException($"invalid data url: {e.Message}");
        }
    }
}
