using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Definitions.Assemblies;

/// <summary>The activities in one file of the activity folder, or the reason why it cannot be used. A mere library has neither.</summary>
internal sealed record ActivityAssembly(string File, IReadOnlyList<ActivityDescriptor> Activities, string? Fault = null)
{
    /// <summary>An assembly cannot be unloaded, so each state of a directory is read only once in a process.</summary>
    private static readonly ConcurrentDictionary<(string File, string State), Lazy<ActivityAssembly>> Known = new();

    private static readonly Version Running = typeof(Activity).Assembly.GetName().Version!;

    public static ActivityAssembly Of(FileInfo file)
    {
        var state = file.Directory!.GetFiles().Select(one => $"{one.Name} {one.Length} {one.LastWriteTimeUtc:O} {one.UnixFileMode}");
        return Known.GetOrAdd((file.FullName, string.Join('\n', state.Order(StringComparer.Ordinal))), new Lazy<ActivityAssembly>(Read))
            .Value;

        ActivityAssembly Read()
        {
            try
            {
                return new(file.FullName, Load(file.FullName));
            }
            catch (Exception fault)
            {
                // The constructors of its activities are the user's code, which may throw anything.
                return new(file.FullName, [], Explain(fault));
            }
        }
    }

    private static string Explain(Exception fault) => fault switch
    {
        BadImageFormatException => "It is damaged, or it is no .NET assembly. Copy it again.",
        ReflectionTypeLoadException { LoaderExceptions: [{ } first, ..] } => Explain(first),
        TypeLoadException or MissingMemberException => $"It does not fit this release: {fault.Message.Trim()} Build it again.",
        TargetInvocationException { InnerException: { } inner } => $"The constructor of an activity fails: {inner.Message}",
        _ => fault.Message.Trim(),
    };

    private static List<ActivityDescriptor> Load(string file)
    {
        var references = ReferencesOf(file);
        var ours = references.FindAll(DependencyContext.IsOfMasterplan);
        if (ours.Count == 0)
            return [];
        if (references.Exists(reference => reference.Name!.Split('.')[0] == "Elsa"))
            throw new FileLoadException("It was built for an Elsa server. Build it without Engine=Elsa.");
        if (ours.Find(reference => reference.Version > Running) is { } newer)
            throw new FileLoadException($"It was built for Masterplan {newer.Version!.ToString(3)}, but this is {Running.ToString(3)}.");

        var context = new DependencyContext(file);
        references.ForEach(context.Require);
        var types = context.LoadCopy(file).GetTypes().Where(type => type.IsSubclassOf(typeof(Activity)) && !type.IsAbstract);
        return [.. types.Select(Describe)];
    }

    private static List<AssemblyName> ReferencesOf(string file)
    {
        using var image = new PEReader(System.IO.File.OpenRead(file));
        if (!image.HasMetadata)
            throw new BadImageFormatException();

        var metadata = image.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(reference => metadata.GetAssemblyReference(reference).GetAssemblyName())];
    }

    private static ActivityDescriptor Describe(Type type)
    {
        if (!type.IsVisible || type.IsGenericTypeDefinition || ActivityDescriptor.ConstructorOf(type) is null)
            throw new FileLoadException($"The activity '{type}' must be public and not generic, and its constructor takes no arguments.");

        var activity = ActivityDescriptors.Of(type);
        if (!ActivityFolder.MayDefine(activity.TypeName))
        {
            throw new FileLoadException($"The name '{activity.TypeName}' is not free. Give the activity a namespace other than "
                + "Masterplan and Elsa, as in [Activity(\"Acme\", \"Inventory\")].");
        }

        _ = activity.Create();
        return activity;
    }
}
