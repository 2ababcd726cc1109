using System.Security.Cryptography;
using System.Text;

namespace Masterplan.Lab.Linux;

/// <summary>The disk that every node starts from. It is built once for each change of its recipe, and kept.</summary>
internal sealed class BaseImage
{
    private const string Cache = "/var/cache/masterplan-lab";
    private const string Group = "masterplan-lab-image";
    private readonly string folder;

    private BaseImage(string folder) => this.folder = folder;

    public string Disk => Path.Combine(folder, "disk");

    /// <summary>Debian's etcd, etcdctl and etcdutl.</summary>
    public string Etcd => Path.Combine(folder, "etcd");

    public static async Task<BaseImage> GetAsync() => new(await BuildOnceAsync("Image"));

    /// <summary>
    /// Runs the script <c>build</c> of a recipe in a folder that is kept, unless it has run there for the same recipe and key.
    /// </summary>
    public static async Task<string> BuildOnceAsync(string name, string key = "", params string[] arguments)
    {
        var recipe = Path.Combine(AppContext.BaseDirectory, name);
        var text = string.Concat(
            Directory.GetFiles(recipe, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(File.ReadAllText));
        var folder = Path.Combine(Cache, Hash(text + key + string.Join('\n', arguments)));
        Directory.CreateDirectory(Cache);
        // Two labs may want it at the same moment: who comes second finds it made.
        await using var fileLock = await FileLock.TakeAsync($"{folder}.lock");
        if (!Directory.Exists(folder))
            await BuildAsync("The nodes' disk could not be built", [$"{recipe}/build", $"{folder}.unfinished", .. arguments], folder);
        return folder;
    }

    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];

    /// <summary>Runs a script that fills FOLDER.unfinished, and renames that to the folder once it is finished.</summary>
    public static async Task BuildAsync(string failure, IReadOnlyList<string> command, string folder, Action<string>? finish = null)
    {
        // A build that outlived its lab has lost its turn, and must not continue in this one's folder. Others may run beside it.
        var group = $"{Group}-{Hash(folder)}";
        await Cgroup.EndAsync(group);
        var unfinished = new LabFolder($"{folder}.unfinished");
        await unfinished.DeleteAsync();
        Directory.CreateDirectory(unfinished.Path);
        using var build = Cgroup.Start(group, "build", ["bash", .. command]);
        var (code, _, error) = await Tool.EndAsync(build);
        await Cgroup.EndAsync(group);
        if (code != 0)
        {
            await unfinished.DeleteAsync();
            throw new LabException($"{failure}: {error.Trim()}");
        }

        finish?.Invoke(unfinished.Path);
        Directory.Move(unfinished.Path, folder);
    }
}
