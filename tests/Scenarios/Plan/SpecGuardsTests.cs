using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

public sealed class SpecGuardsTests
{
    private const string Bare = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    [Theory]
    [InlineData("operatorCidrs")]
    [InlineData("apiCidrs")]
    public async Task A_list_that_would_lock_Masterplan_out_is_refused(string field)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        var errors = (await stage.RunAsync("bootstrap", "demo", "--spec", Spec("203.0.113.0/24"))).ShouldExitWith(2).Errors;

        errors.ShouldContain($"access.{field}: The nodes see Masterplan at 127.0.0.1");
        await stage.ShouldHaveNothingToDoAsync();
        await stage.ShouldRunAsPlannedAsync("--spec", Spec("203.0.113.0/24, 127.0.0.1/32"));

        string Spec(string networks) => stage.Spec(1, 1, $"{Bare}\naccess: {{{field}: [{networks}]}}");
    }

    [Theory]
    [InlineData("network: {podCidr: 169.254.0.0/16}", "network.podCidr: 169.254.0.0/16 (the pods' network) overlaps 169.254.0.0/16")]
    [InlineData("kubernetes: {serviceCidr: 224.1.0.0/16}", "kubernetes.serviceCidr: 224.1.0.0/16 (the Services' network) overlaps 224.0.0.0/4")]
    [InlineData("access: {operatorCidrs: [127.0.0.0/8, 10.244.3.0/24]}", "access.operatorCidrs: 10.244.3.0/24 (a network of clients) overlaps 10.244.0.0/16")]
    [InlineData("network: {podCidr: BACKEND}\nworkers: {privateNetworks: [backend]}", "(private network 'backend') overlaps")]
    [InlineData("kubernetes: {serviceCidr: BACKEND}\nmasters: {privateNetworks: [backend]}", "masters.privateNetworks: ")]
    public async Task Overlapping_ranges_are_refused(string spec, string fault)
    {
        await using var stage = new Stage();
        (await stage.RunAsync("rehearsal", "start")).ShouldSucceed();
        using var cloud = stage.Cloud();
        var first = (await cloud.PrivateNetworks.ListAsync()).Single(network => network.Name == "backend").StartIp!.Split('.');
        var file = stage.Write(spec.Replace("BACKEND", $"{first[0]}.{first[1]}.0.0/16", StringComparison.Ordinal));

        (await stage.RunAsync("bootstrap", "demo", "--spec", file)).ShouldExitWith(2).Errors.ShouldContain(fault);

        (await stage.MutationsAsync()).Count.ShouldBe(0);
    }
}
