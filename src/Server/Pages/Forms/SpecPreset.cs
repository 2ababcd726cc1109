using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Clusters.Bootstrap;

namespace Masterplan.Server.Pages.Forms;

/// <summary>A spec with which the form of a new cluster begins: a preset of <c>init</c>, or without a name the defaults.</summary>
internal sealed record SpecPreset(string Name, string Title, string About)
{
    private const string Parameter = "preset";

    /// <summary>The cluster has no name yet. This one only begins the name of the proposed bucket.</summary>
    private const string Unnamed = "masterplan";

    public static IReadOnlyList<SpecPreset> All { get; } =
    [
        new(FirstSpec.Trial, "Trial", "One master and one worker"),
        new(FirstSpec.Production, "Production", "Three masters and three workers, with protection and frequent backups"),
        new("", "Defaults", "An empty spec: three masters and three workers"),
    ];

    public string Path => Name.Length == 0 ? OperationPages.New : $"{OperationPages.New}?{Parameter}={Name}";

    public string Yaml => Name.Length == 0 ? "" : new FirstSpec(Unnamed) { Preset = Name }.Fields;

    public decimal? CostPerMonth => ClusterCost.PerMonth(new(ClusterSpecReader.Read(Yaml, Unnamed)));

    /// <summary>Null if the address names an unknown preset.</summary>
    public static SpecPreset? Of(HttpRequest request) => All.FirstOrDefault(preset => preset.Name == $"{request.Query[Parameter]}");
}
