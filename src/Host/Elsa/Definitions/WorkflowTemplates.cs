using Masterplan.Host.Elsa.Definitions.Files;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Elsa.Definitions;

/// <summary>The files of runbooks/. Studio copies one into a new draft; nothing publishes them.</summary>
internal static class WorkflowTemplates
{
    public static IEnumerable<JsonObject> Read()
    {
        var program = typeof(WorkflowTemplates).Assembly;
        var names = program.GetManifestResourceNames()
            .Where(name => name.StartsWith("runbooks/", StringComparison.Ordinal));
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            using var file = program.GetManifestResourceStream(name)!;
            var document = DefinitionContent.Parse(UserInput.Document(file), name);
            StableForm.Detach(document);
            yield return document;
        }
    }
}
