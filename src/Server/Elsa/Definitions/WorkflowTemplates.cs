using Masterplan.Operations.Setup;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>The files of runbooks/. Studio copies one into a new draft, and a command into a folder; nothing publishes them.</summary>
internal static class WorkflowTemplates
{
    private const string Folder = "runbooks/";

    public static IEnumerable<JsonObject> Read()
    {
        foreach (var (name, text) in Files().Where(file => file.Name.EndsWith(".json", StringComparison.Ordinal)))
        {
            var document = DefinitionContent.Parse(text, name);
            StableForm.Detach(document);
            yield return document;
        }
    }

    /// <summary>The definition, and its mocks if it has any.</summary>
    public static IEnumerable<(string Name, string Text)> FilesOf(string id) =>
        Files().Where(file => file.Name.StartsWith($"{id}.", StringComparison.Ordinal));

    private static IEnumerable<(string Name, string Text)> Files()
    {
        var program = typeof(WorkflowTemplates).Assembly;
        var names = program.GetManifestResourceNames().Where(name => name.StartsWith(Folder, StringComparison.Ordinal));
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            using var file = program.GetManifestResourceStream(name)!;
            yield return (name[Folder.Length..], UserInput.Document(file));
        }
    }
}
