using System.Text.RegularExpressions;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SafeDefaultsTests
{
    private const string Chart = "charts: [{name: a, namespace: a, repository: 'https://charts.example.org', version: 1.0.0}]";

    [Theory]
    [InlineData("")]
    [InlineData("addOns: {ingress: nginx}")]
    [InlineData("addOns: {volumes: false}")]
    [InlineData("network: {plugin: cilium, private: backend}")]
    [InlineData(Chart)]
    public void A_new_cluster_has_no_exposure(string yaml) =>
        Exposure.Of(ClusterSpecReader.Read($"backup: {{bucket: copies}}\n{yaml}", "demo"), isRehearsal: false).ShouldBeEmpty();

    [Fact]
    public void Cilium_on_public_addresses_must_accept_plain_text()
    {
        Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read("network: {plugin: cilium}", "demo"))
            .Faults.ShouldHaveSingleItem().Path.ShouldBe("network.encryption");
        ClusterSpecReader.Read("network: {plugin: cilium, encryption: none}", "demo").Network.UsesWireGuard().ShouldBeFalse();
    }

    [Theory]
    [InlineData("", "backup.bucket backup.keepDaily backup.volumes network.encryption images.ingress", "backup.bucket")]
    [InlineData("backup: {bucket: '', keepDaily: 0, volumes: []}\nnetwork: {encryption: none}", "images.ingress", "")]
    [InlineData("backup: {bucket: b-1}\naddOns: {ingress: traefik, volumes: false}", "backup.keepDaily network.encryption settingsVersion", "")]
    [InlineData("backup: {bucket: b-1, keepWeekly: 1}\naddOns: {ingress: none, volumes: false}\nnetwork: {private: a}\n" + Chart, "helmVersion", "")]
    [InlineData("backup: {bucket: b-1}\nnetwork: {plugin: cilium}", "backup.keepDaily backup.volumes network.encryption images.ingress", "network.encryption")]
    [InlineData("backup: {bucket: b-1}\nsettingsVersion: 2", "backup.keepDaily backup.volumes network.encryption images.ingress", "network.encryption")]
    public void An_earlier_cluster_lists_the_unsafe_values_that_it_does_not_name_until_it_adopts(string yaml, string before, string after)
    {
        var stored = new StoredSpec("demo", yaml, resolved: null, version: "");
        FieldsOf(stored).ShouldBe(before);
        SpecChanges.Between(stored.Spec, stored.Revise(yaml, adoptsDefaults: false).Spec).ShouldBeEmpty();

        var adopted = stored.Revise(yaml, adoptsDefaults: true);

        FieldsOf(new("demo", adopted.Yaml, adopted.Resolved, version: "")).ShouldBe(after);
        adopted.Spec.AddOns.Ingress.ShouldBe(stored.Spec.AddOns.Ingress);
    }

    [Fact]
    public void A_cluster_with_Traefik_37_stays_on_that_line()
    {
        var first = ResolvedSpec.OfNewCluster("images: {traefik: 'docker.io/library/traefik:v3.7.20'}", "demo");

        var adopted = new StoredSpec("demo", first.Yaml, first.Resolved, version: "").Revise("{}", adoptsDefaults: true);

        adopted.Spec.Images.Traefik.ShouldBe(Pins.EarlierTraefik);
    }

    [Theory]
    [InlineData("http://a.example.org/", "https://a.example.org/")]
    [InlineData("http://a.example.org:80/shop?q=1", "https://a.example.org/shop?q=1")]
    [InlineData("http://a.example.org/.env", "https://a.example.org/.env")]
    [InlineData("http://a.example.org/.well-known/acme", "https://a.example.org/.well-known/acme")]
    [InlineData("http://a.example.org/.well-known/security.txt", "https://a.example.org/.well-known/security.txt")]
    [InlineData("http://a.example.org/.well-known/acme-challenge/token", "http://a.example.org/.well-known/acme-challenge/token")]
    [InlineData("https://a.example.org/?next=http://b/", "https://a.example.org/?next=http://b/")]
    public void Every_plain_address_is_redirected_except_that_of_ACME(string address, string expected) =>
        Regex.Replace(address, HttpsRedirect.Pattern, "https://${1}${2}").ShouldBe(expected);

    [Theory]
    [InlineData("{}", true)]
    [InlineData("backup: {keep: 3}", true)]
    [InlineData("backup: {bucket: }", true)]
    [InlineData("backup: {bucket: ''}", false)]
    [InlineData("backup: {bucket: copies}", false)]
    public void A_new_cluster_on_Exoscale_names_a_bucket_or_declines_one(string yaml, bool isRefused)
    {
        var refusal = Record.Exception(() => BucketChoice.Demand(new RealCloud(), ResolvedSpec.OfNewCluster(yaml, "demo")));

        (refusal is ConfigurationException { Faults: [{ Path: "backup.bucket" }] }).ShouldBe(isRefused);
    }

    private static string FieldsOf(StoredSpec stored) => string.Join(' ', stored.Exposures(isRehearsal: false).Select(one => one.Field));

    private sealed class RealCloud : IClouds
    {
        public bool IsRehearsal => false;

        public IExoscaleApi Zone(string zone) => throw new NotSupportedException();
    }
}
