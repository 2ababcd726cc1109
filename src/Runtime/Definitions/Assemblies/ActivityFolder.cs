using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Definitions.Assemblies;

/// <summary>Users' own activities, from the assemblies in a folder and its subfolders. A faulty file affects no other.</summary>
public sealed class ActivityFolder
{
    private static readonly ConcurrentDictionary<string, Type> TypesOfProcess = new(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<string, (ActivityDescriptor Activity, string File)> _loaded = new(StringComparer.Ordinal);
    private readonly Lock _reading = new();
    private readonly string? _path;
    private readonly ILogger _log;

    public ActivityFolder(RuntimeOptions options, ILogger<ActivityFolder> log)
    {
        (_path, _log) = (options.ActivityFolder, log);
        Refresh();
    }

    public bool IsSet => _path is not null;

    /// <summary>One sentence or more for each file that could not be loaded at the last look.</summary>
    public IReadOnlyList<string> Faults { get; private set; } = [];

    public IEnumerable<ActivityDescriptor> Descriptors =>
        _loaded.Values.Select(one => one.Activity).OrderBy(activity => activity.TypeName, StringComparer.Ordinal);

    /// <summary>For checks that have only the JSON of a definition.</summary>
    public static Type? TypeOf(string typeName) => TypesOfProcess.GetValueOrDefault(typeName);

    public ActivityDescriptor? Find(string typeName) => _loaded.GetValueOrDefault(typeName).Activity;

    /// <summary>Loads the files that are not loaded yet. A loaded one stays as it is until the process ends.</summary>
    public void Refresh()
    {
        if (_path is null)
            return;

        lock (_reading)
        {
            var faults = ReadFolder(new(_path));
            foreach (var fault in faults.Except(Faults))
                _log.LogError("{Fault}", fault);
            Faults = faults;
        }
    }

    internal static bool MayDefine(string typeName) =>
        typeName.Split('.') is [var first, _, ..] && first.ToLowerInvariant() is not ("" or "masterplan" or "elsa");

    /// <summary>Follows the sentence that a type is unknown.</summary>
    internal string ExplainAbsence() => (_path, Faults) switch
    {
        (null, _) => "If it is your own, set MASTERPLAN_ACTIVITIES to the folder with its assembly.",
        (_, []) => $"No assembly in '{_path}' has it.",
        _ => string.Join(' ', Faults),
    };

    private static bool IsOpenToAll(FileSystemInfo entry) =>
        (entry.ResolveLinkTarget(returnFinalTarget: true) ?? entry) is { Exists: true } target
        && target.UnixFileMode.HasFlag(UnixFileMode.OtherWrite);

    private static ActivityAssembly Read(FileInfo file, DirectoryInfo root)
    {
        FileSystemInfo[] trusted = [root, file.Directory!, .. file.Directory!.GetFiles()];
        if (OperatingSystem.IsWindows() || Array.Find(trusted, IsOpenToAll) is not { } open)
            return ActivityAssembly.Of(file);

        return new(file.FullName, [], $"Every user of this machine may change '{open.FullName}'. Remove that right with `chmod o-w`.");
    }

    private List<string> ReadFolder(DirectoryInfo root)
    {
        try
        {
            var known = _loaded.Values.Select(one => one.File).ToHashSet(StringComparer.Ordinal);
            var assemblies =
                from directory in root.GetDirectories().Where(directory => !directory.Name.StartsWith('.')).Prepend(root)
                from file in directory.GetFiles("*.dll")
                where !known.Contains(file.FullName) && !file.Name.StartsWith('.')
                where !file.Name.StartsWith("Masterplan.", StringComparison.OrdinalIgnoreCase)
                orderby file.FullName
                select Read(file, root);
            return Add([.. assemblies]);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            var why = fault is DirectoryNotFoundException ? "It does not exist, or it is a file." : fault.Message;
            return [$"The folder of activities '{root.FullName}' cannot be read: {why}"];
        }
    }

    /// <summary>Of two new files with the same activity, neither is loaded, because nobody knows which one is meant.</summary>
    private List<string> Add(List<ActivityAssembly> assemblies)
    {
        var filesByName = assemblies.SelectMany(assembly => assembly.Activities.Select(activity => (Activity: activity, assembly.File)))
            .Concat(_loaded.Values)
            .ToLookup(one => one.Activity.TypeName, one => one.File, StringComparer.Ordinal);
        var faults = new List<string>();
        foreach (var (file, activities, fault) in assemblies)
        {
            if (fault is not null)
                faults.Add($"The assembly '{file}' was not loaded. {fault}");
            else if (activities.Select(activity => activity.TypeName).FirstOrDefault(name => filesByName[name].Count() > 1) is { } taken)
                faults.Add($"The activity '{taken}' is defined twice, in '{string.Join("' and '", filesByName[taken])}'. Keep only one.");
            else
                Register(file, activities);
        }

        return [.. faults.Distinct()];
    }

    private void Register(string file, IReadOnlyList<ActivityDescriptor> activities)
    {
        foreach (var activity in activities)
        {
            TypesOfProcess[activity.TypeName] = activity.ClrType;
            _loaded[activity.TypeName] = (activity, file);
        }
    }
}
