using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Ssh;
using Masterplan.Activities.Tests.Kubernetes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Workflows.Steps;

public sealed class EmptyInputsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_activity_refuses_each_required_text_that_is_blank()
    {
        await using var host = await TestHost.StartAsync();
        var inputs = typeof(DurableActivity).Assembly.GetExportedTypes().Where(type => !type.IsAbstract).SelectMany(RequiredTexts).ToList();
        inputs.ShouldNotBeEmpty();

        foreach (var blank in inputs)
        {
            var activity = blank.ReflectedType!;
            var values = RequiredTexts(activity).Select(one => (JsonNamingPolicy.CamelCase.ConvertName(one.Name), one == blank ? " " : "a"));
            var ended = await host.EndAsync(await host.RunAsync($"Masterplan.{activity.Name}", [.. values]));

            var name = blank.GetCustomAttribute<InputAttribute>()!.DisplayName;
            var incidents = await host.Instances.IncidentsAsync(ended.Id, cancellationToken: Token);
            incidents.ShouldHaveSingleItem(activity.Name).Message.ShouldContain($"'{name}' is empty", customMessage: activity.Name);
        }
    }

    [Theory]
    [InlineData("/api/v1/nodes/")]
    [InlineData("/api/v1/nodes/%20")]
    [InlineData("/api/v1/nodes/.")]
    [InlineData("/api/v1/nodes/?dryRun=All")]
    [InlineData("/api/v1/namespaces//pods")]
    [InlineData("/api/v1/namespaces/proxy/pods/")]
    public async Task No_request_without_a_name_reaches_an_API_server(string path)
    {
        using var api = new KubernetesApi("fake", new(new EmptyNameGuard(new FakeKubernetes())) { BaseAddress = new("https://fake") });

        await Should.ThrowAsync<ConfigurationException>(() => api.DeleteAsync(path, Token));
        (await api.GetAsync(path, Token)).ShouldBeNull();
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/var/lib//")]
    [InlineData("/var/lib/../")]
    public void No_folder_without_a_name_is_removed(string path) => Should.Throw<ConfigurationException>(() => SshNode.RemovalOf(path));

    private static IEnumerable<PropertyInfo> RequiredTexts(Type type) =>
        type.GetProperties().Where(one => one.PropertyType == typeof(Input<string>) && one.IsDefined(typeof(RequiredAttribute)));
}
