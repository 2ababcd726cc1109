using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>The content of a version as an entity tag, with which an editor says on which draft it has worked.</summary>
internal static class DefinitionRevision
{
    public static string TagOf(WorkflowDefinition version) => $"\"{version.Revision}\"";

    /// <summary>A proxy that compresses the answer makes its tag a weak one.</summary>
    public static string? Of(HttpRequest request) => request.GetTypedHeaders().IfMatch.FirstOrDefault()?.Tag.Value?.Trim('"');
}
