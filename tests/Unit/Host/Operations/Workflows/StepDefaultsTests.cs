using System.Text.Json;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Workflows;

public sealed class StepDefaultsTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Fact]
    public void An_omitted_input_has_the_default_that_the_reference_shows()
    {
        var wrong =
            from kind in shared.Server.Services.GetRequiredService<IActivityRegistry>().Descriptors
            from input in kind.Inputs
            where input.DefaultValue is not null
            let own = (input.Of(kind.Create()) as Input)?.Expression
            where own is { Type: "Literal", Value: not null } && JsonSerializer.Serialize(own.Value) != JsonSerializer.Serialize(input.DefaultValue)
            select $"{kind.Name}.{input.Name}";

        wrong.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(typeof(BackupEtcd))]
    [InlineData(typeof(PlanCluster))]
    public void A_step_that_saves_volumes_has_an_hour_for_each_attempt(Type type)
    {
        var step = (DurableActivity)Activator.CreateInstance(type)!;

        step.AttemptTimeout.Expression.Value.ShouldBe(TimeSpan.FromHours(1));
    }
}
