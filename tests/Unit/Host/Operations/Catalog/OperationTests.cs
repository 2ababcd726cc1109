using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Layers;
using Masterplan.Operations.Catalog;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Operations.Catalog;

public sealed class OperationTests
{
    [Fact]
    public void Every_class_is_listed_with_an_id_and_a_page_of_its_own()
    {
        var classes = typeof(Operation).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Operation)) && !type.IsAbstract);

        Operation.All.Select(operation => operation.GetType()).ShouldBe(classes, ignoreOrder: true, "Add [assembly: Operation(…)].");
        Operation.Ids.ShouldBeUnique();
        Operation.All.Select(operation => operation.Page).ShouldBeUnique();
    }

    [Fact]
    public void Every_workflow_has_the_inputs_and_the_route_of_its_operation()
    {
        foreach (var operation in Operation.All)
        {
            var workflow = JsonNode.Parse(File.ReadAllText(Repository.WorkflowFile($"{operation.Id}.json")))!;
            var declared = RunInputReader.Offered(workflow["inputs"]!.AsArray()).Select(input => $"{input["name"]}: {input["type"]}");
            var expected = operation.Inputs.Select(input => $"{input.Name}: {TypeOf(input.Kind)}");
            var route = workflow["root"]!["activities"]!.AsArray().Single(step => $"{step!["type"]}" == "Elsa.HttpEndpoint")!;

            declared.ShouldBe(["Cluster: String", "Webhook: String", .. expected], ignoreOrder: true, operation.Id);
            $"{route["path"]!["expression"]!["value"]}".ShouldBe(operation.Id);
        }
    }

    [Fact]
    public void No_request_joins_a_run_that_lacks_one_of_its_inputs()
    {
        foreach (var operation in Operation.All)
        {
            var asking = operation.Inputs.Where(input => input.Name is not ("Plan" or "AcceptLosses"));
            foreach (var input in asking.Append(new("AddedInStudio", InputKind.Text, "")))
            {
                var request = RunInput.Of("demo", (input, "workers: {count: 7}"));
                var scope = new OperationScope(null!, request, TestContext.Current.CancellationToken);

                operation.AsksForSame(scope, request).ShouldBeTrue();
                operation.AsksForSame(scope, RunInput.Of("demo")).ShouldBeFalse($"{operation.Id} {input.Name}");
            }
        }
    }

    [Fact]
    public void No_definition_id_is_written_twice_in_the_source()
    {
        var files = Directory.EnumerateFiles(Repository.PathOf("src"), "*.*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) is ".cs" or ".razor" && !file.Contains("/obj/", StringComparison.Ordinal));
        var source = string.Concat(files.Select(File.ReadAllText));
        // "webhook" is also the name of an input.
        var ids = Repository.Workflows.Select(Path.GetFileNameWithoutExtension).Except(["webhook"]);

        ids.Where(id => source.Split($"\"{id}\"").Length > 2).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("Activities", "Safeguards/Reservations", "Composition")]
    [InlineData("Operations", "Catalog", "Runs", "Runs/Webhooks", "Workflows")]
    public void No_feature_compares_workflow_ids(string root, params string[] foundations)
    {
        var comparison = new Regex(@"(\b(is|not|or)|[=!]=|\w:) \(?WorkflowIds\.|WorkflowIds\.\w+ (=>|[=!]=)");
        var exempt = foundations.Select(folder => $"src/{root}/{folder}").ToList();
        var files = (
            from file in Directory.GetFiles(Repository.PathOf("src", root), "*.cs", SearchOption.AllDirectories)
            let folder = Path.GetRelativePath(Repository.Root, Path.GetDirectoryName(file)!)
            where !file.Contains("/obj/", StringComparison.Ordinal) && !exempt.Contains(LayerOrder.Around(folder))
            select file)
            .ToList();

        files.ShouldNotBeEmpty();
        files.Where(file => comparison.IsMatch(File.ReadAllText(file))).ShouldBeEmpty();
    }

    private static string TypeOf(InputKind kind) => kind switch
    {
        InputKind.Number => "Int32",
        InputKind.Flag => "Boolean",
        _ => "String",
    };
}
