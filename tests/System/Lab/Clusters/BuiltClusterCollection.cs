namespace Masterplan.Lab.Tests.Clusters;

[CollectionDefinition]
public sealed class BuiltClusterCollection : ICollectionFixture<BuiltCluster>;
