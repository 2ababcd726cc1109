using System.Text.Json;
using System.Text.Json.Serialization;
using Masterplan.Sbom;

if (args.Length is not (1 or 2))
{
    await Console.Error.WriteLineAsync("usage: Masterplan.Sbom PROGRAM_FOLDER [IMAGE_FOLDER]   (prints CycloneDX)");
    return 2;
}

var program = new PublishedProgram(args[0]);
List<Component> components = [.. program.Packages(), .. program.Studio()];
if (args.Length == 2)
    components.AddRange(await new ImageFiles(args[1]).DescribeAsync());

var metadata = new { Component = program.Product };
var bom = new { BomFormat = "CycloneDX", SpecVersion = "1.6", Version = 1, Metadata = metadata, Components = components };
var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
{
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
};
Console.WriteLine(JsonSerializer.Serialize(bom, options));
return 0;
