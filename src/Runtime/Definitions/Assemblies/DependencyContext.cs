using System.Reflection;
using System.Runtime.Loader;

namespace Masterplan.Runtime.Definitions.Assemblies;

/// <summary>Gives an assembly its own versions of its libraries. It shares only those whose types our API has.</summary>
internal sealed class DependencyContext(string file) : AssemblyLoadContext(file)
{
    private readonly AssemblyDependencyResolver _resolver = new(file);

    public static bool IsOfMasterplan(AssemblyName name) => name.Name is "Masterplan.Activities" or "Masterplan.Runtime";

    /// <summary>Loads a dependency now, so that its absence does not show only in the middle of a run.</summary>
    public void Require(AssemblyName name)
    {
        try
        {
            LoadFromAssemblyName(name);
        }
        catch (Exception fault) when (fault is IOException or BadImageFormatException)
        {
            throw new FileLoadException($"It needs '{name.Name}.dll' {name.Version}, which is missing or damaged. "
                + "Copy all files that `dotnet publish` writes.", fault);
        }
    }

    /// <summary>From memory, because a process crashes if somebody overwrites a file that it has mapped.</summary>
    public Assembly LoadCopy(string path)
    {
        var symbolsPath = Path.ChangeExtension(path, "pdb");
        using var code = File.OpenRead(path);
        using var symbols = File.Exists(symbolsPath) ? File.OpenRead(symbolsPath) : null;
        return LoadFromStream(code, symbols);
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        var isShared = IsOfMasterplan(assemblyName) || assemblyName.Name == "KubernetesClient";
        return !isShared && _resolver.ResolveAssemblyToPath(assemblyName) is { } path ? LoadCopy(path) : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;
}
