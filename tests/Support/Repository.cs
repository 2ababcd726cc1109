namespace Masterplan.Tests.Support;

/// <summary>The checkout that the tests were built in.</summary>
internal static class Repository
{
    public static string Root { get; } = Find(AppContext.BaseDirectory);

    public static string PathOf(params string[] parts) => Path.Combine([Root, .. parts]);

    public static string[] Workflows => Directory.GetFiles(PathOf("workflows"), "*.json", SearchOption.AllDirectories);

    public static string WorkflowFile(string name) => Workflows.Single(path => Path.GetFileName(path) == name);

    private static string Find(string folder) => File.Exists(Path.Combine(folder, "Workflows.sln"))
        ? folder
        : Find(Path.GetDirectoryName(folder) ?? throw new InvalidOperationException($"No Workflows.sln lies above '{AppContext.BaseDirectory}'."));
}
