using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Monitoring.Doctor;

namespace Masterplan.Host.Tests.Operations.Monitoring;

public sealed class VolumeDriverAdviceTests
{
    private const string Old = "images: {volumeDriver: 'docker.io/exoscale/csi-driver:0.34.1'}";

    [Theory]
    [InlineData("{}")]
    [InlineData(Old, "images.volumeDriver")]
    [InlineData("settingsVersion: 8", "settingsVersion")]
    [InlineData($"{{{Old}, settingsVersion: 8}}", "images.volumeDriver", "settingsVersion")]
    [InlineData($"{{{Old}, settingsVersion: 8, addOns: {{volumes: false}}}}")]
    [InlineData("images: {volumeDriver: 'mirror.example.org:5000/csi-driver:v0.37.0'}")]
    public void The_doctor_names_the_fields_that_keep_a_faulty_driver(string spec, params string[] fields) =>
        VolumeDriverAdvice.For(ClusterSpecReader.Read(spec, "demo")).Select(change => change.Split(':')[0]).ShouldBe(fields);
}
