using System.Runtime.InteropServices;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Win32.SafeHandles;

namespace Masterplan.Operations.Setup;

/// <summary>A host needs Linux. A client of a server does not.</summary>
internal static class Platform
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly AsyncLocal<OSPlatform?> Pretended = new();

    public static bool IsLinux => Is(OSPlatform.Linux);

    /// <summary>For tests.</summary>
    public static void Pretend(OSPlatform system) => Pretended.Value = system;

    public static void RequireLinux(bool takesServer)
    {
        if (IsLinux)
            return;

        var place = Is(OSPlatform.Windows) ? "Run it in WSL 2" : "Run it in a virtual machine or a container with Linux";
        var server = takesServer ? ", or add --server with the address of a Masterplan server" : "";
        throw new ConfigurationException("This command", "", $"It needs Linux. {place}{server}.");
    }

    /// <summary>A new file that only its owner can read. On Windows, it inherits the rights of its folder.</summary>
    public static FileStreamOptions PrivateFile(FileAccess access = FileAccess.Write)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = access, BufferSize = 0 };
        if (!Is(OSPlatform.Windows))
            options.UnixCreateMode = OwnerOnly;
        return options;
    }

    public static void CreatePrivateFolder(string path)
    {
        if (Is(OSPlatform.Windows))
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
    }

    public static Stream OpenStandardOutput() => Is(OSPlatform.Windows)
        ? Console.OpenStandardOutput()
        // The console's own stream hides that a pipe's reader has gone.
        : new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);

    private static bool Is(OSPlatform system) =>
        Pretended.Value is { } pretended ? pretended == system : RuntimeInformation.IsOSPlatform(system);
}
