namespace Masterplan.Rehearsal.Nodes.Processes;

/// <summary>The flag --emulated-version of the API server, the controller manager and the scheduler.</summary>
internal static class Emulation
{
    private const int MinorsBack = 3;

    /// <summary>The version whose behaviour the program has, as 1.36.</summary>
    public static Version Of(string binary, ProgramFlags flags)
    {
        var own = Version.Parse(binary);
        var highest = new Version(own.Major, own.Minor);
        if (flags["emulated-version"] is not { } text)
            return highest;
        if (!Version.TryParse(text.Split('=')[^1], out var emulated))
            throw new RefusalException($"Error: could not parse \"{text}\" as version");
        if (emulated.Build > 0)
            throw new RefusalException($"Error: patch version not allowed, got: {text}");
        var lowest = new Version(own.Major, own.Minor - MinorsBack);
        emulated = new(emulated.Major, emulated.Minor);
        return emulated >= lowest && emulated <= highest ? emulated
            : throw new RefusalException($"Error: emulation version {emulated} is not between [{lowest}, {binary}]");
    }
}
