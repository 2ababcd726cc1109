using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Kubernetes;

public sealed class HandoverTests
{
    private const string Service = """
        kind: Service
        metadata:
          managedFields:
          - manager: helm
            operation: Update
            fieldsV1:
              'f:spec':
                'f:type': {}
                'f:ports': {'k:{"port":80,"protocol":"TCP"}': {}, 'k:{"port":81,"protocol":"TCP"}': {}}
          - {manager: kubectl-edit, operation: Update, fieldsV1: {'f:spec': {'f:externalIPs': {}}}}
        """;

    private readonly Handover _handover =
        Handover.Find(YamlObjects.Parse(Service)[0], "next", Handover.Helm)!;

    [Fact]
    public void Only_fields_of_the_predecessor_are_surplus()
    {
        var desired = YamlObjects.Parse("spec: {ports: [{port: 80}]}")[0];

        _handover.Surplus(desired).ShouldBe(["spec.type", "spec.ports[81]"]);
    }

    [Fact]
    public void A_handover_is_found_again_after_a_crash_between_transfer_and_apply()
    {
        var again = Handover.Find(_handover.Inherited, "next").ShouldNotBeNull();

        again.Inherited.ToJsonString().ShouldBe(_handover.Inherited.ToJsonString());
    }
}
