using System.Text;
using Masterplan.Activities.Nodes.Programs;

namespace Masterplan.Activities.Tests.Nodes.Programs;

public sealed class NodeProgramsReferenceTests
{
    private const string Introduction = """
        # Programs on nodes

        Masterplan's steps, scripts, units and remedies call only these programs on a node. This page is generated from `NodePrograms.cs`.

        *First contact* tries them on [the first master of a new image](../tasks/doctor.md#a-missing-program). A bootstrap stops there if a vital one does not work, and warns of any other.

        | program | package | features in use | vital | without it |
        |---|---|---|---|---|

        """;

    private const string Packages = """

        ## Flatcar's packages

        The versions and flags come from Flatcar's build recipe, the branch `flatcar-4757` of [flatcar/scripts](https://github.com/flatcar/scripts). They were not read from an image.
        The version is the newest that its profiles accept. The flags are those that `package.use`, `make.defaults` and `coreos/config/env` set, beyond Gentoo's defaults.
        No install mask removes a program of the first table.

        | package | version | flags and masks |
        |---|---|---|

        """;

    [Fact]
    public void The_reference_has_every_program()
    {
        var page = new StringBuilder(Introduction);
        foreach (var program in NodePrograms.All)
        {
            var package = program.Package is { } known ? $"`{known.Name}`" : "downloaded by Masterplan";
            var vital = program switch
            {
                { IsVital: true } => "yes",
                { IsVitalForTunnel: true } => "with WireGuard",
                _ => "",
            };
            page.Append($"| `{Path.GetFileName(program.Name)}` | {package} | {program.Features} | {vital} | {program.Effect} |\n");
        }

        page.Append(Packages);
        var packages = NodePrograms.All.Select(program => program.Package).OfType<FlatcarPackage>().Distinct();
        foreach (var package in packages.OrderBy(package => package.Name, StringComparer.Ordinal))
            page.Append($"| `{package.Name}` | {package.Version} | {package.Flags} |\n");

        page.ToString().ShouldBeRepositoryFile("docs", "reference", "node-programs.md");
    }
}
